FROM tiny:1
COPY --from=tiny:1 /bin/cat /opt/cat

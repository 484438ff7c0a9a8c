FROM scratch
COPY busybox serve.sh /bin/
RUN ["/bin/busybox", "--install", "-s", "/bin"]
CMD ["sh", "/bin/serve.sh"]

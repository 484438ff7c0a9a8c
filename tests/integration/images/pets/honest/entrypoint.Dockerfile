FROM tiny:1
COPY app.txt /
ENTRYPOINT ["/bin/cat"]
CMD ["/app.txt"]

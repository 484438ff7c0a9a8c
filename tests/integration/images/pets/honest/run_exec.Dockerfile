FROM tiny:1
RUN ["/bin/mkdir", "/made by exec"]
CMD ["/bin/sleep", "1"]

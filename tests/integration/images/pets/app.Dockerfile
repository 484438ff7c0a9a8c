FROM tiny:1
RUN echo 1.0 >/version
COPY app.txt /srv/
CMD ["/bin/sleep", "600"]

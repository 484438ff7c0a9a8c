FROM tiny:1
ONBUILD COPY app.txt /srv/
ONBUILD RUN echo child >/child

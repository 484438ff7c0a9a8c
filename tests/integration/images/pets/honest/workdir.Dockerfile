FROM tiny:1
WORKDIR /srv
WORKDIR /srv/app
COPY app.txt .
WORKDIR /
RUN echo one >one
WORKDIR /tmp

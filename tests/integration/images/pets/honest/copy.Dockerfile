FROM tiny:1
COPY app.txt /
COPY app.txt conf/a.conf /srv/
COPY conf /etc/conf
COPY ["app.txt", "/with space/"]
COPY --chown=1000:1000 conf/*.conf /opt/

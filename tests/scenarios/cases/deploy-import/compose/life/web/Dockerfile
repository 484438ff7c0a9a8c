FROM life/base
WORKDIR /app
COPY . .
RUN install -D -m 0755 web/page.sh /www/cgi-bin/page

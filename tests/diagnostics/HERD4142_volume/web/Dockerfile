FROM debian
VOLUME /not-in-the-last-stage
FROM debian
VOLUME ["/var/www", "/var/log/web"]
VOLUME /var/lib/web $ELSEWHERE /var/www/

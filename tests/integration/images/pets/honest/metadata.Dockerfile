FROM tiny:1
MAINTAINER ops@example.com
LABEL a=1 "b c"="d e"
EXPOSE 8080 53/udp
VOLUME /data
VOLUME ["/logs", "/cache"]
STOPSIGNAL SIGINT
USER 1000:1000

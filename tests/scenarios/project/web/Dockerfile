FROM debian:bookworm-20260824-slim
COPY server.pl /srv/server.pl
USER 8080:8080
CMD ["perl", "/srv/server.pl"]

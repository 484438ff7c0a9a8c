# A fake of the official image, with Debian's PostgreSQL. The tests' mirror serves a plain Debian under this name.
# Source: 17/trixie/Dockerfile in github.com/docker-library/postgres.
FROM postgres:17
RUN mkdir -p /etc/postgresql-common /docker-entrypoint-initdb.d \
    && echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.conf \
    && apt-get update && apt-get install --yes --no-install-recommends postgresql \
    && ln -s /usr/lib/postgresql/*/bin/* /usr/local/bin/ && rm -rf /var/lib/apt/lists/*
ENV PG_MAJOR=17 PG_VERSION=17.9-1.pgdg13+1 PGDATA=/var/lib/postgresql/data
VOLUME /var/lib/postgresql/data
COPY docker-entrypoint.sh /usr/local/bin/
ENTRYPOINT ["docker-entrypoint.sh"]
STOPSIGNAL SIGINT
CMD ["postgres"]

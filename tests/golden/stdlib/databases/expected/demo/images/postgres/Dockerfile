# Made by herdc: an edit here stops the next build. Change the source instead.
# PostgreSQL 15 and PostGIS 3 from Debian 12.
FROM docker.io/library/debian@sha256:88200866dfff7ea7f5cbcb6ec7c8a701889efe6fe859fe64d6990e4b07ea4171
# Fix the UID and GID before the package allocates them, because they own data on volumes.
RUN groupadd --gid 5432 postgres && useradd --uid 5432 --gid postgres --no-create-home --home-dir /var/lib/postgresql \
      --shell /bin/bash postgres
# Prevent the package from creating an unused default cluster.
RUN mkdir -p /usr/share/man/man1 /usr/share/man/man7 \
    && apt-get update && apt-get install --yes --no-install-recommends postgresql-common \
    && sed -i 's/^#*create_main_cluster.*/create_main_cluster = false/' /etc/postgresql-common/createcluster.conf \
    && apt-get install --yes --no-install-recommends postgresql-15 postgresql-15-postgis-3 postgresql-15-postgis-3-scripts \
    && rm -rf /var/lib/apt/lists/*
RUN install -d -o 5432 -g 5432 /data /run/postgresql
COPY --chown=0:0 start.sh /usr/local/bin/postgres-start
COPY --chown=0:0 health.sh /usr/local/bin/postgres-health
RUN chmod 0755 /usr/local/bin/postgres-start /usr/local/bin/postgres-health
ENV PATH=/usr/lib/postgresql/15/bin:/usr/local/bin:/usr/bin:/bin
# Fast shutdown: abort open transactions instead of waiting for clients to disconnect.
STOPSIGNAL SIGINT
HEALTHCHECK --interval=10s --timeout=5s --start-period=1m CMD ["/usr/local/bin/postgres-health"]
ENTRYPOINT ["/usr/local/bin/postgres-start"]

# The PostgreSQL version of the base's Debian release.
FROM std.postgres.client

# The fixed date and the clean-up after apt-get make the image reproducible.
ARG SOURCE_DATE_EPOCH=315619200

# Fix the UID and GID before the package allocates them, because they own data on volumes.
RUN groupadd --gid 5432 postgres \
    && useradd --uid 5432 --gid postgres --no-create-home --home-dir /var/lib/postgresql \
        --shell /bin/bash postgres

# Prevent the package from creating an unused default cluster.
RUN apt-get update \
    && apt-get install --yes --no-install-recommends postgresql-common \
    && sed -i 's/^#*create_main_cluster.*/create_main_cluster = false/' /etc/postgresql-common/createcluster.conf \
    && apt-get install --yes --no-install-recommends postgresql pgbackrest ca-certificates jq \
    && ln -s /usr/lib/postgresql/* /opt/postgresql \
    && find /etc/ssl -name '*snakeoil*' -delete -o -lname '*snakeoil*' -delete \
    && rm -rf /var/lib/apt/lists/* /var/log/apt/* /var/log/*.log /var/cache/apt/* /var/cache/debconf/*-old \
        /var/cache/ldconfig/*

RUN install -d -o 5432 -g 5432 /data /run/postgresql

COPY --chown=0:0 std/start.sh /usr/local/bin/postgres-start
COPY --chown=0:0 std/health.sh /usr/local/bin/postgres-health
COPY --chown=0:0 std/backup.sh /usr/local/bin/postgres-backup
COPY --chown=0:0 std/check.sh /usr/local/bin/postgres-check
COPY --chown=0:0 std/archive.sh /usr/local/bin/postgres-pgbackrest
COPY --chown=0:0 std/lib.sh std/generations.sh std/pgbackrest.sh std/settings.sh /usr/local/lib/postgres/

RUN chmod 0755 /usr/local/bin/postgres-* \
    && chmod 0644 /usr/local/lib/postgres/* \
    && ln -sf /run/postgresql/pgbackrest.conf /etc/pgbackrest.conf

ENV PATH=/opt/postgresql/bin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin

# Fast shutdown: abort open transactions instead of waiting for clients to disconnect.
STOPSIGNAL SIGINT

HEALTHCHECK --interval=1m --timeout=5s --start-period=1m CMD ["/usr/local/bin/postgres-health"]

ENTRYPOINT ["/usr/local/bin/postgres-start"]

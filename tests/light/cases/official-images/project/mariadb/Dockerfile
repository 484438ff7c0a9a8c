# A fake of the official image, with Debian's MariaDB. The tests' mirror serves a plain Debian under this name.
# Source: 11.8/Dockerfile in github.com/MariaDB/mariadb-docker.
FROM mariadb:11.8
RUN apt-get update && apt-get install --yes --no-install-recommends mariadb-server \
    && rm -rf /var/lib/apt/lists/* /var/lib/mysql && mkdir /var/lib/mysql /docker-entrypoint-initdb.d \
    && sed -i '/^bind-address/d' /etc/mysql/mariadb.conf.d/50-server.cnf
ENV MARIADB_VERSION=1:11.8.8+maria~ubu2404
VOLUME /var/lib/mysql
COPY docker-entrypoint.sh /usr/local/bin/
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["mariadbd"]

ARG BASE
FROM $BASE
RUN apt-get update && apt-get install --yes --no-install-recommends postgresql-common busybox \
    && sed -i 's/^#*create_main_cluster.*/create_main_cluster = false/' /etc/postgresql-common/createcluster.conf \
    && apt-get install --yes --no-install-recommends postgresql && ln -s /usr/lib/postgresql/*/bin /opt/bin \
    && install -d -o postgres /data && mkdir /www && echo shop >/www/index.html
ENV PATH=/opt/bin:/usr/sbin:/usr/bin PGDATA=/data/db

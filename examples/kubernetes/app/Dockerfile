# herdc replaces this name with the Debian image of the cluster's `debian_tag`, pinned by digest in herd.lock.
FROM std.debian.base
# Logs and caches differ in each build, so `herdc audit --rebuild` would report them.
RUN apt-get update \
    && apt-get install --yes --no-install-recommends busybox \
    && rm -rf /var/lib/apt/lists/* /var/log/apt/* /var/log/*.log /var/cache/apt/* /var/cache/debconf/*-old \
      /var/cache/ldconfig/*
COPY index.html /www/
# A numeric user other than root lets the pods pass Pod Security `restricted`.
USER 10000:10000

# herdc replaces this name with the Debian image of the cluster's `debian_tag`, pinned by digest in herd.lock.
FROM std.debian.base
# Logs and caches differ in each build, so `herdc audit --rebuild` would report them.
RUN apt-get update \
    && apt-get install --yes --no-install-recommends gunicorn python3-psycopg2 wget \
    && rm -rf /var/lib/apt/lists/* /var/log/apt/* /var/log/*.log /var/cache/apt/* /var/cache/debconf/*-old \
      /var/cache/ldconfig/*
WORKDIR /app
COPY app.py ./
USER 10000:10000
# Docker repeats the check for as long as the container runs. herdc runs it itself whenever it needs a result.
HEALTHCHECK --interval=1m --timeout=5s --start-period=30s \
    CMD ["wget", "--no-verbose", "--tries=1", "--output-document=/dev/null", "http://127.0.0.1:8000/health"]
CMD ["gunicorn", "--bind=0.0.0.0:8000", "--threads=4", "--access-logfile=-", "app"]

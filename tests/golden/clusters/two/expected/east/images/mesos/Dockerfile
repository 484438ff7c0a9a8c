# Made by herdc: an edit here stops the next build. Change the source instead.
# Mesos 1.11.0, built from source at the commit of its release tag. For masters only, so without Java and Python.
FROM docker.io/library/debian@sha256:88200866dfff7ea7f5cbcb6ec7c8a701889efe6fe859fe64d6990e4b07ea4171 AS build
RUN apt-get update && apt-get install --yes --no-install-recommends \
      autoconf automake build-essential ca-certificates git libapr1-dev libcurl4-openssl-dev libevent-dev \
      libsasl2-dev libssl-dev libsvn-dev libtool patch python3 zlib1g-dev \
    && rm -rf /var/lib/apt/lists/*
RUN git init --quiet /source && cd /source \
    && git fetch --quiet --depth 1 https://github.com/apache/mesos 04bc7ee1984d86fbb0bd782ccc69ce44c13ae4b9 \
    && git checkout --quiet --detach 04bc7ee1984d86fbb0bd782ccc69ce44c13ae4b9
# Warnings are not errors, because the bundled libraries predate this compiler.
RUN cd /source && ./bootstrap && mkdir build && cd build \
    && ../configure --prefix=/usr/local --disable-java --disable-python --disable-werror --enable-ssl --enable-libevent \
       CFLAGS="-O2 -Wno-error" CXXFLAGS="-O2 -Wno-error" \
    && make -j "$(nproc)" && make install-strip DESTDIR=/out \
    && rm -rf /out/usr/local/include /out/usr/local/lib/*.a /out/usr/local/lib/*.la

FROM docker.io/library/debian@sha256:88200866dfff7ea7f5cbcb6ec7c8a701889efe6fe859fe64d6990e4b07ea4171
RUN apt-get update && apt-get install --yes --no-install-recommends \
      ca-certificates libapr1 libcurl4 libevent-2.1-7 libevent-openssl-2.1-7 libevent-pthreads-2.1-7 libsasl2-2 \
      libsasl2-modules libssl3 libsvn1 zlib1g \
    && rm -rf /var/lib/apt/lists/*
RUN groupadd --gid 5050 mesos && useradd --uid 5050 --gid mesos --no-create-home --home-dir /workdir \
      --shell /usr/sbin/nologin mesos
COPY --from=build /out/usr/local /usr/local
RUN ldconfig && mesos-master --version
COPY --chown=0:0 start.sh /usr/local/bin/mesos-master-start
COPY --chown=0:0 health.sh /usr/local/bin/mesos-master-health
USER 5050:5050
ENTRYPOINT ["/bin/bash", "/usr/local/bin/mesos-master-start"]

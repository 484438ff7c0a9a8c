# Made by herdc: an edit here stops the next build. Change the source instead.
# Base image for JVM schedulers: a Java runtime, and libmesos with its JNI bindings. Mesos 1.11.0 is built from source
# at the commit of its release tag.
FROM docker.io/library/debian@sha256:88200866dfff7ea7f5cbcb6ec7c8a701889efe6fe859fe64d6990e4b07ea4171 AS build
# The Java packages link manual pages into a directory that slim images lack.
RUN mkdir -p /usr/share/man/man1 && apt-get update && apt-get install --yes --no-install-recommends \
      autoconf automake build-essential ca-certificates default-jdk-headless git libapr1-dev libcurl4-openssl-dev \
      libevent-dev libsasl2-dev libssl-dev libsvn-dev libtool maven patch python3 zlib1g-dev \
    && rm -rf /var/lib/apt/lists/*
RUN git init --quiet /source && cd /source \
    && git fetch --quiet --depth 1 https://github.com/apache/mesos 04bc7ee1984d86fbb0bd782ccc69ce44c13ae4b9 \
    && git checkout --quiet --detach 04bc7ee1984d86fbb0bd782ccc69ce44c13ae4b9
# Warnings are not errors, because the bundled libraries predate this compiler.
RUN cd /source && ./bootstrap && mkdir build && cd build \
    && JAVA_HOME=/usr/lib/jvm/default-java ../configure --prefix=/usr/local --disable-python --disable-werror --enable-ssl \
       --enable-libevent CFLAGS="-O2 -Wno-error" CXXFLAGS="-O2 -Wno-error" \
    && make -j "$(nproc)" && make install-strip DESTDIR=/out && mkdir -p /native && cp -P /out/usr/local/lib/libmesos*.so /native/

FROM docker.io/library/debian@sha256:88200866dfff7ea7f5cbcb6ec7c8a701889efe6fe859fe64d6990e4b07ea4171
RUN mkdir -p /usr/share/man/man1 && apt-get update && apt-get install --yes --no-install-recommends \
      ca-certificates default-jre-headless libapr1 libcurl4 libevent-2.1-7 libevent-openssl-2.1-7 \
      libevent-pthreads-2.1-7 libsasl2-2 libsasl2-modules libssl3 libsvn1 zlib1g \
    && rm -rf /var/lib/apt/lists/*
COPY --from=build /native/ /usr/local/lib/
RUN ldconfig
ENV MESOS_NATIVE_JAVA_LIBRARY=/usr/local/lib/libmesos.so

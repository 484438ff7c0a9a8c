# Made by herdc: an edit here stops the next build. Change the source instead.
# Chronos 3.0.2, built from source at the commit of its release tag.
FROM docker.io/library/debian@sha256:88200866dfff7ea7f5cbcb6ec7c8a701889efe6fe859fe64d6990e4b07ea4171 AS build
RUN mkdir -p /usr/share/man/man1 && apt-get update && apt-get install --yes --no-install-recommends \
      ca-certificates default-jdk-headless git maven \
    && rm -rf /var/lib/apt/lists/*
RUN git init --quiet /source && cd /source \
    && git fetch --quiet --depth 1 https://github.com/mesos/chronos 7eff5e0e2d666a94bf240608a05afcbad5f2235f \
    && git checkout --quiet --detach 7eff5e0e2d666a94bf240608a05afcbad5f2235f
RUN cd /source && mvn --batch-mode --quiet -DskipTests package && mkdir /out \
    && cp "$(find target -maxdepth 1 -name 'chronos-*.jar' ! -name 'original-*' | sort | tail -n 1)" /out/chronos.jar

FROM registry.example.com:5000/mesos-java:f00b4dde9fb05d59cbb7aaa0d070c302
RUN groupadd --gid 4400 chronos && useradd --uid 4400 --gid chronos --no-create-home --home-dir / \
      --shell /usr/sbin/nologin chronos
COPY --from=build /out/chronos.jar /opt/chronos/chronos.jar
COPY --chown=0:0 start.sh /usr/local/bin/chronos-start
USER 4400:4400
ENTRYPOINT ["/bin/bash", "/usr/local/bin/chronos-start"]

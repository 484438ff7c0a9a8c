# Made by herdc: an edit here stops the next build. Change the source instead.
# Marathon 1.10.26, built from source at the commit of its release tag.
FROM docker.io/library/debian@sha256:88200866dfff7ea7f5cbcb6ec7c8a701889efe6fe859fe64d6990e4b07ea4171 AS build
RUN mkdir -p /usr/share/man/man1 && apt-get update && apt-get install --yes --no-install-recommends \
      ca-certificates default-jdk-headless git maven \
    && rm -rf /var/lib/apt/lists/*
RUN git init --quiet /source && cd /source \
    && git fetch --quiet --depth 1 https://github.com/mesosphere/marathon 0513cddcac83bd4082d48098d489e69686695998 \
    && git checkout --quiet --detach 0513cddcac83bd4082d48098d489e69686695998
# Fetch the sbt launcher with Debian's Maven, in the version that the source specifies.
RUN cd /source && version=$(sed -n 's/^sbt.version *= *//p' project/build.properties) && test -n "$version" \
    && mvn --batch-mode --quiet org.apache.maven.plugins:maven-dependency-plugin:copy \
       -Dartifact=org.scala-sbt:sbt-launch:"$version" -DoutputDirectory=/sbt -Dmdep.stripVersion=true
RUN cd /source && java -Xmx3g -jar /sbt/sbt-launch.jar universal:packageZipTarball \
    && mkdir -p /out/marathon && tar -xzf target/universal/marathon-*.tgz -C /out/marathon --strip-components=1

FROM registry.west.example.com:5000/mesos-java:f00b4dde9fb05d59cbb7aaa0d070c302
RUN groupadd --gid 8080 marathon && useradd --uid 8080 --gid marathon --no-create-home --home-dir / \
      --shell /usr/sbin/nologin marathon
COPY --from=build /out/marathon /opt/marathon
COPY --chown=0:0 start.sh /usr/local/bin/marathon-start
COPY --chown=0:0 health.sh /usr/local/bin/marathon-health
USER 8080:8080
ENTRYPOINT ["/bin/bash", "/usr/local/bin/marathon-start"]

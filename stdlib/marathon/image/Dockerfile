# Marathon, on the last image of its makers.
FROM std.marathon.base

COPY --chown=0:0 std/start.sh /usr/local/bin/marathon-start
COPY --chown=0:0 std/health.sh /usr/local/bin/marathon-health
COPY --chown=0:0 std/leader.sh /usr/local/bin/marathon-leader
COPY --chown=0:0 std/logback.xml /etc/marathon-logback.xml

# The base's user, `nobody`, by number, so that it can be given secrets.
USER 65534:65534

ENTRYPOINT ["/bin/bash", "/usr/local/bin/marathon-start"]

# Chronos, on the last image of its makers.
FROM std.chronos.base

COPY --chown=0:0 std/start.sh /usr/local/bin/chronos-start
COPY --chown=0:0 std/health.sh /usr/local/bin/chronos-health

USER 65534:65534

ENTRYPOINT ["/bin/bash", "/usr/local/bin/chronos-start"]

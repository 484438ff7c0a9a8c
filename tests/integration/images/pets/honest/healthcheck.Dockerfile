FROM tiny:1
HEALTHCHECK NONE
HEALTHCHECK --interval=5s --retries=2 CMD test -e /ready

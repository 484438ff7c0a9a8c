ARG VERSION=1
FROM debian:${VERSION}
#    ^^^^^^^^^^^^^^^^^ error[HERD6021]: image reference `debian:${VERSION}` contains a variable, so it cannot be pinned
#   help: write the name of a declared `base` or `image`

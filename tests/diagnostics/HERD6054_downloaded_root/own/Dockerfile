FROM debian AS fetch
RUN mkdir /out && curl -fsSL https://example.com/export.tar | tar -x -C /out
#                 ^^^^ error[HERD6054]: an unverified download becomes the root file system of `FROM scratch`
#   note: 10:1: copied to the root here
#   note: cluster.herd:4:7: in the Dockerfile of this image
#   help: start from a base image, and create the files in build steps
#   help: or save the archive to a file, and verify it: `echo 'DIGEST  FILE' | sha256sum --check`
#   help: if this is intended, add `allow HERD6054 because "…"` to the block
FROM scratch
COPY --from=fetch /out /

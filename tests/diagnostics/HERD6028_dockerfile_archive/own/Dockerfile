FROM scratch AS whole
ADD rootfs.tar.gz /
#   ^^^^^^^^^^^^^ error[HERD6028]: `rootfs.tar.gz` (gzip) is an archive of unknown origin that is unpacked into the image
#   note: cluster.herd:4:7: in the Dockerfile of this image
#   help: create the files in Dockerfile steps, starting from a declared `base` or `image`
#   help: or put the unpacked files next to the Dockerfile and COPY them
#   help: if this is intended, add `allow HERD6028 because "…"` to the block

FROM whole
ADD ["./file?.tar", "plain.txt", "/"]
#   ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ error[HERD6028]: `files.tar` (tar) is an archive of unknown origin that is unpacked into the image
#   note: cluster.herd:4:7: in the Dockerfile of this image
#   help: create the files in Dockerfile steps, starting from a declared `base` or `image`
#   help: or put the unpacked files next to the Dockerfile and COPY them
#   help: if this is intended, add `allow HERD6028 because "…"` to the block
COPY rootfs.tar.gz /packed/

FROM debian
ADD rootfs.tar.gz /opt/
#   ^^^^^^^^^^^^^ error[HERD6028]: `rootfs.tar.gz` (gzip) is an archive of unknown origin that is unpacked into the image
#   note: cluster.herd:4:7: in the Dockerfile of this image
#   help: create the files in Dockerfile steps, starting from a declared `base` or `image`
#   help: or put the unpacked files next to the Dockerfile and COPY them
#   help: if this is intended, add `allow HERD6028 because "…"` to the block

FROM debian AS packed
COPY . /everything/
#    ^ error[HERD6028]: `files.tar` (tar) is an archive of unknown origin that is unpacked into the image
#   note: cluster.herd:4:7: in the Dockerfile of this image
#   help: create the files in Dockerfile steps, starting from a declared `base` or `image`
#   help: or put the unpacked files next to the Dockerfile and COPY them
#   help: if this is intended, add `allow HERD6028 because "…"` to the block
#    ^ error[HERD6028]: `rootfs.tar.gz` (gzip) is an archive of unknown origin that is unpacked into the image
#   note: cluster.herd:4:7: in the Dockerfile of this image
#   help: create the files in Dockerfile steps, starting from a declared `base` or `image`
#   help: or put the unpacked files next to the Dockerfile and COPY them
#   help: if this is intended, add `allow HERD6028 because "…"` to the block
RUN true

FROM packed
RUN cd / && tar -xf /everything/rootfs.tar.gz

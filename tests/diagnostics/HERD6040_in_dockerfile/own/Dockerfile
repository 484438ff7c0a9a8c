FROM debian AS a
RUN wget -O /t https://example.com/t
FROM a
RUN ["/bin/sh", "-c", "chmod +x /t\n/t"]
#   ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ error[HERD6040]: `/t` is downloaded by `wget` and run without verifying its checksum
#   note: cluster.herd:4:7: in the Dockerfile of this image
#   help: verify its checksum first: `echo 'DIGEST  FILE' | sha256sum --check &&`
#   help: or download the file once, add it to the project, and COPY it into the image
#   help: if this is intended, add `allow HERD6040 because "…"` to the block
FROM debian
RUN /t

FROM debian
ADD https://example.com/x.tar.gz /x
#   ^^^^^^^^^^^^^^^^^^^^^^^^^^^^ error[HERD6024]: ADD downloads `https://example.com/x.tar.gz` without a checksum
#   help: add `--checksum=sha256:…`, or put the file next to the Dockerfile

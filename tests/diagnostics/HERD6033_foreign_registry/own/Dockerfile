FROM images.example.org/tool@sha256:ffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff AS a
#    ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ error[HERD6033]: registry `images.example.org` is not declared in this project
#   note: cluster.herd:4:7: in the Dockerfile of this image
#   help: declare `base NAME { repository = …, tag = … }`, write FROM NAME here, and run `herdc lock`
#   help: if this is intended, add `allow HERD6033 because "…"` to the block
FROM registry.example.com:5000/x@sha256:ffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff
FROM library/debian@sha256:ffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff

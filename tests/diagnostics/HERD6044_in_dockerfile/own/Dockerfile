FROM debian
ENV STRIPE=sk_live_1
#   ^^^^^^^^^^^^^^^^ error[HERD6044]: `STRIPE` looks like a secret, which anyone with access to the image can read
#   note: cluster.herd:4:7: in the Dockerfile of this image
#   help: declare a `secret`, and pass it to the service in `env` or `secrets`
#   help: if this is intended, add `allow HERD6044 because "…"` to the block

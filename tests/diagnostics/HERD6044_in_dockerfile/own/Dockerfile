FROM debian
ARG PASSWORD=hunter2
#   ^^^^^^^^^^^^^^^^ error[HERD6044]: `PASSWORD` looks like a secret, and everybody who has the image can read it
#   note: cluster.herd:4:7: in the Dockerfile of this image
#   help: keep it in a file of the machine: a `secret` of the service is at /run/secrets/NAME
#   help: where it is meant: `allow HERD6044 because "…"` in its block
ARG TOKEN
ENV A=b private_key="x y" C="PASSWORD=d"
#       ^^^^^^^^^^^^^^ error[HERD6044]: `private_key` looks like a secret, and everybody who has the image can read it
#   note: cluster.herd:4:7: in the Dockerfile of this image
#   help: keep it in a file of the machine: a `secret` of the service is at /run/secrets/NAME
#   help: where it is meant: `allow HERD6044 because "…"` in its block
#                         ^^^^^^^^^^^^^^ error[HERD6044]: `PASSWORD` looks like a secret, and everybody who has the image can read it
#   note: cluster.herd:4:7: in the Dockerfile of this image
#   help: keep it in a file of the machine: a `secret` of the service is at /run/secrets/NAME
#   help: where it is meant: `allow HERD6044 because "…"` in its block
ENV SECRET hush now
#   ^^^^^^ error[HERD6044]: `SECRET` looks like a secret, and everybody who has the image can read it
#   note: cluster.herd:4:7: in the Dockerfile of this image
#   help: keep it in a file of the machine: a `secret` of the service is at /run/secrets/NAME
#   help: where it is meant: `allow HERD6044 because "…"` in its block
ENV API_KEY=$TOKEN

FROM debian
RUN wget -qO- https://example.com/install \
#   ^^^^ error[HERD6027]: `sh` executes unverified code downloaded by `wget`
#   note: cluster.herd:8:7: in the Dockerfile of this image
#   help: download the file once, add it to the project, and COPY it into the image
#   help: or make `wget` write to a file, and verify it with `sha256sum --check` before running it
#   help: if this is intended, add `allow HERD6027 because "…"` to the block
  | sh
RUN bash -c "$(curl -fsSL https://example.com/more)"
#           ^^^^^^^ error[HERD6027]: `bash` executes unverified code downloaded by `curl`
#   note: cluster.herd:8:7: in the Dockerfile of this image
#   help: download the file once, add it to the project, and COPY it into the image
#   help: or make `curl` write to a file, and verify it with `sha256sum --check` before running it
#   help: if this is intended, add `allow HERD6027 because "…"` to the block
RUN curl -fsSL https://example.com/key | gpg --dearmor >/etc/key.gpg

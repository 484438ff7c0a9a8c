FROM debian
WORKDIR app
#       ^^^ error[HERD6031]: WORKDIR `app` is relative, so it depends on the base image
#   help: use an absolute path
WORKDIR /srv
WORKDIR "$HOME"

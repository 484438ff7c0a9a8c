#!/bin/bash
# The hook of herd-pull for a network boot server. Serves iPXE over TFTP, and the folder pxe/ over HTTP. The host images
# are mounted in /srv/images, and are served at /images/.
#
#   HOST_ADDRESS  The address to listen on
#   HTTP_PORT     The port of the HTTP server
#   HTTP_ROOT     The parent of images/ (default: /srv)
#
# It uses the directory served/ of the volume, which it creates again at every start.
set -euo pipefail
export LC_ALL=C

readonly state=${PULL_STATE:-/var/lib/herd}
readonly served=$state/served

log() { printf 'tftp: %s\n' "$*" >&2; }

die() {
  log "$*"
  exit 1
}

# iPXE has no syntax check, and treats a file without its magic line as a kernel.
prepare() { # DIR
  local invalid
  cd "$1"
  [[ -s boot.ipxe ]] || die "boot.ipxe is missing"
  invalid=$(find . -name '*.ipxe' -exec awk 'FNR == 1 && $0 != "#!ipxe" { print FILENAME }' {} +)
  [[ -z $invalid ]] || die "not an iPXE script: $invalid"
}

# nginx resolves the link `current` for each request, so a new version needs no reload.
write_nginx_conf() {
  cat <<CONF
daemon off;
user www-data;
pid $served/nginx.pid;
events { worker_connections 4096; }
http {
  default_type application/octet-stream;
  sendfile on;
  server_tokens off;
  access_log $served/access.pipe;
  server {
    listen $HOST_ADDRESS:$HTTP_PORT;
    root $state/current;
    log_not_found off;
    location /images/ { root ${HTTP_ROOT:-/srv}; }
    location = /health { access_log off; return 204; }
  }
}
CONF
}

stop_jobs() {
  local group
  for group in $(jobs -p); do kill -- "-$group" 2>/dev/null || true; done
  wait
}

serve() {
  : "${HOST_ADDRESS:?}" "${HTTP_PORT:?}"
  rm -rf "$served"
  mkdir -p "$served/tftp"
  install -m 0644 /usr/lib/ipxe/{undionly.kpxe,snponly.efi,ipxe.efi} "$served/tftp/"
  echo ok >"$served/tftp/health" # one block, because TFTP needs a round trip for each
  write_nginx_conf >"$served/nginx.conf"
  # nginx cannot open /dev/stdout if that is a socket, and would overwrite it if it is a file.
  mkfifo "$served/access.pipe"
  set -m # process groups, so that running transfers are stopped too
  trap stop_jobs EXIT
  trap 'exit 0' TERM INT
  cat "$served/access.pipe" &
  nginx -e stderr -c "$served/nginx.conf" &
  # With `encryption`, only these ports can send to a host that has no tunnel yet.
  in.tftpd --foreground --ipv4 --address "$HOST_ADDRESS:69" --port-range 65000:65499 --user nobody \
    --secure "$served/tftp" &
  set +m
  wait -n || true
  die "nginx or tftpd exited"
}

health() {
  curl --disable --silent --show-error --fail --noproxy '*' --max-time 3 --output /dev/null --output /dev/null \
    --fail-early "http://$HOST_ADDRESS:$HTTP_PORT/health" "tftp://$HOST_ADDRESS/health"
}

case ${1-} in
  prepare) prepare "$2" ;;
  serve) serve ;;
  reload) ;;
  health) health ;;
  *) die "usage: $0 prepare DIR | serve | reload | health" ;;
esac

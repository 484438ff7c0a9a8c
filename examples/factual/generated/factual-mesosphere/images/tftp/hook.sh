#!/bin/bash
# The hook of herd-pull for a network boot server. Serves iPXE over TFTP, and the folder pxe/ over HTTP. Downloads the
# installers that installers/sources.txt lists, and serves each at /downloads/SHA256/ once it matches its checksum.
#
#   HOST_ADDRESS  The address to listen on
#   HTTP_PORT     The port of the HTTP server
#
# It uses these directories of the volume:
#
#   downloads/SHA256  The archive of an installer. A server without internet access accepts a file that is copied here.
#   served/           Everything else; it is created again at every start
set -euo pipefail
export LC_ALL=C

readonly state=${PULL_STATE:-/var/lib/herd}
readonly downloads=$state/downloads served=$state/served sources=installers/sources.txt

log() { printf 'tftp: %s\n' "$*" >&2; }

die() {
  log "$*"
  exit 1
}

# sources_in DIR: prints the lines "NAME SHA256 KERNEL INITRD URL [PROXY]". An installer has one line for each URL.
sources_in() { sed '/^#/d' "$1/$sources"; }

# iPXE has no syntax check, and treats a file without its magic line as a kernel.
prepare() { # DIR
  local invalid path='[[:alnum:]][[:alnum:]/._-]*' url='https?://[[:graph:]]+'
  cd "$1"
  [[ -s boot.ipxe && -f $sources ]] || die "boot.ipxe or $sources is missing"
  invalid=$(find . -name '*.ipxe' -exec awk 'FNR == 1 && $0 != "#!ipxe" { print FILENAME }' {} +)
  [[ -z $invalid ]] || die "not an iPXE script: $invalid"
  invalid=$(sources_in . | grep -Ev "^$path [0-9a-f]{64} $path $path $url( $url)?\$") || true
  [[ -z $invalid ]] || die "invalid line in $sources: $invalid"
}

# --- Installers ---

has_checksum() { [[ -f $1 && $(sha256sum <"$1") == "$2 "* ]]; } # FILE SHA256

download() { # NAME SHA256 URL PROXY
  local file=$downloads/$2 problem
  log "downloading $1 from $3"
  if ! problem=$(curl --disable --silent --show-error --fail --globoff --location --proto =http,https --connect-timeout 20 \
    --speed-limit 1024 --speed-time 60 ${4:+"--proxy" "$4"} --output "$file.part" --url "$3" 2>&1); then
    log "cannot download $1: $problem"
    [[ $problem != *404* ]] || log "if a newer release has replaced it, run \`herdc lock --refresh ${1%%/*}\`"
  elif ! has_checksum "$file.part" "$2"; then
    log "rejected $1: $3 does not match the checksum in herd.lock"
  else
    mv -T "$file.part" "$file"
    return
  fi
  rm -f "$file.part"
  return 1
}

# Extracts the kernel and the initrd from a verified archive, and makes all three available at once.
publish() { # NAME SHA256 KERNEL INITRD
  local file=$downloads/$2 stage=$served/stage
  rm -rf "$stage" && mkdir -p "$stage/files" "$stage/public" || return 1
  if [[ $1 == *.deb ]]; then
    dpkg-deb --fsys-tarfile "$file" | tar -x -C "$stage/files" "./$3" "./$4"
  else
    bsdtar -x -C "$stage/files" -f "$file" "$3" "$4"
  fi || return 1
  install -m 0644 "$stage/files/$3" "$stage/public/linux" && install -m 0644 "$stage/files/$4" "$stage/public/initrd" &&
    chmod 0644 "$file" && ln "$file" "$stage/public/${1##*/}" && mv -T "$stage/public" "$served/downloads/$2" &&
    rm -rf "$stage" && log "serving $1"
}

# Makes the installers match a list from sources_in. Fails if one is still missing.
update_installers() { # LIST
  local name sum kernel initrd url proxy path
  for path in "$downloads"/* "$served"/downloads/*; do
    [[ $1 == *" ${path##*/} "* ]] || rm -rf "$path"
  done
  while read -r name sum kernel initrd url proxy; do
    [[ ! -d $served/downloads/$sum ]] || continue # also true for an empty list
    has_checksum "$downloads/$sum" "$sum" || download "$name" "$sum" "$url" "$proxy" || continue
    publish "$name" "$sum" "$kernel" "$initrd" || log "cannot extract $name"
  done <<<"$1"
  while read -r name sum _; do [[ -d $served/downloads/$sum ]] || return 1; done <<<"$1"
}

# A download can take minutes or fail, so it runs in the background instead of delaying a reload.
update_installers_forever() {
  local list previous='' delay retry_at=0
  while :; do
    list=$(sources_in "$state/current") || list=$previous
    [[ $list == "$previous" && -n ${delay-} ]] || previous=$list delay=5 retry_at=0
    if ((SECONDS >= retry_at)) && ! update_installers "$list"; then
      retry_at=$((SECONDS + delay))
      delay=$((delay < 600 ? delay * 2 : delay))
    fi
    sleep 1
  done
}

# --- Daemons ---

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
    location /downloads/ { root $served; }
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
  mkdir -p "$downloads" "$served/downloads" "$served/tftp"
  install -m 0644 /usr/lib/ipxe/{undionly.kpxe,snponly.efi,ipxe.efi} "$served/tftp/"
  echo ok >"$served/tftp/health" # one block, because TFTP needs a round trip for each
  write_nginx_conf >"$served/nginx.conf"
  # nginx cannot open /dev/stdout if that is a socket, and would overwrite it if it is a file.
  mkfifo "$served/access.pipe"
  set -m # process groups, so that a running download is stopped too
  trap stop_jobs EXIT
  trap 'exit 0' TERM INT
  cat "$served/access.pipe" &
  nginx -e stderr -c "$served/nginx.conf" &
  in.tftpd --foreground --ipv4 --address "$HOST_ADDRESS:69" --user nobody --secure "$served/tftp" &
  update_installers_forever &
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

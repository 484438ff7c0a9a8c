#!/bin/bash
# Runs BIND on the folder dns/ of the generated directory. herd-pull calls this script and documents its commands.
#
#   HOST_ADDRESS  The address on which named must answer
#   BIND_THREADS  The number of worker threads (default: 1)
#
# Each zone is a file zones/db.NAME whose first SOA record is on one line.
set -euo pipefail
shopt -s nullglob

readonly current=$PULL_STATE/current pid_file=$PULL_STATE/named.pid

die() {
  printf '%s\n' "$*" >&2
  exit 1
}

serial_of() { awk '$2 == "SOA" { print $5; exit }' "$1"; }

# with_serial NUMBER FILE: prints a zone with another serial.
with_serial() { sed -E "0,/^(@ +SOA +[^ ]+ +[^ ]+ +)[0-9]+/s//\1$1/" "$2"; }

# Keeps the serial of each zone that is unchanged, and gives the others the current time or else the next number. A new
# named.conf counts as a change, so that the serials show whether named has loaded it. The generated serial is a
# minimum.
set_serials() { # DIR
  local file old serial minimum
  for file in "$1"/zones/db.*; do
    old=$current/zones/${file##*/} serial=0 minimum=$(serial_of "$file")
    [[ $minimum =~ ^[1-9][0-9]{0,9}$ ]] || die "zones/${file##*/} lacks the generated SOA record"
    if [[ -f $old ]]; then serial=$(serial_of "$old"); fi
    if ! cmp -s "$1/named.conf" "$current/named.conf" || ! with_serial "$serial" "$file" | cmp -s - "$old"; then
      serial=$((serial < EPOCHSECONDS ? EPOCHSECONDS : serial + 1))
    fi
    if ((serial < minimum)); then
      serial=$minimum
    fi
    with_serial "$serial" "$file" >"$file.new"
    mv "$file.new" "$file"
    [[ $(serial_of "$file") == "$serial" ]] || die "zones/${file##*/} lacks the generated SOA record"
  done
}

prepare() { # DIR
  local output
  cd "$1"
  # Not as root, because error messages quote the files that a configuration includes.
  if ! output=$(setpriv --reuid=bind --regid=bind --clear-groups named-checkconf -z named.conf 2>&1); then
    die "$(grep -v ': loaded serial ' <<<"$output")"
  fi
  compgen -G 'zones/db.*' >/dev/null || die "there are no zones"
  set_serials "$1"
}

serve() {
  # named needs a writable working directory. The link keeps the zones read-only, and follows each new version.
  local directory=$PULL_STATE/named
  chmod a+x "$PULL_STATE"
  rm -rf "$directory"
  mkdir "$directory"
  ln -s ../current/zones "$directory/zones"
  chown bind:bind "$directory"
  cd "$directory"
  echo $$ >"$pid_file"
  # named opens port 53 and then changes to the user `bind`.
  exec named -g -4 -u bind -n "${BIND_THREADS:-1}" -c "$current/named.conf"
}

# Prints the serial that named serves for each zone file.
served_serials() {
  local file
  for file in "$@"; do printf -- '-q %s -t SOA\n' "${file##*/db.}"; done |
    dig -r "@$HOST_ADDRESS" +short +norecurse +time=1 +tries=1 -f - | awk '{ print $3 }'
}

health() {
  local -a zones=("$current"/zones/db.*)
  [[ $(served_serials "${zones[0]}") =~ ^[0-9]+$ ]] || die "named does not answer on $HOST_ADDRESS"
}

reload() {
  local file wanted deadline=$((SECONDS + 20))
  local -a zones=("$current"/zones/db.*)
  wanted=$(for file in "${zones[@]}"; do serial_of "$file"; done)
  touch "${zones[@]}" # named skips files that are older than its last load, as after a rollback
  kill -HUP "$(<"$pid_file")"
  # The first query avoids one timeout for each zone if named no longer listens.
  until (health) 2>/dev/null && [[ $(served_serials "${zones[@]}") == "$wanted" ]]; do
    ((SECONDS < deadline)) || die "named does not serve the new zones on $HOST_ADDRESS; see its log above"
    sleep 0.1
  done
}

case ${1-} in
  prepare | serve | reload | health) "$@" ;;
  *) die "usage: ${0##*/} prepare DIR | serve | reload | health" ;;
esac

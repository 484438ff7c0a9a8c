# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with run.sh and the scenarios
# Machines for examples/nomad. HashiCorp's package is replaced by one that contains the Nomad binary of conda.sh,
# and herd.lock pins it at a mirror on the loopback interface.

mirror_port=14646 # is part of the image's definition, so it must be the same in every run
nomad_clients=()

# start_nomad_machines CLIENT…: starts the workstation with examples/nomad and its keys, the three servers, and the
# clients, such as worker130.
start_nomad_machines() {
  local host
  nomad_clients=("$@")
  prepare_base
  prepare_server
  prepare_nomad_package
  mkdir "$source"
  cp "$root/examples/nomad"/{cluster.herd,server.pl} "$source/"
  change cluster.herd 'cluster shop' 'cluster e2e'
  change cluster.herd 10.0.0.0/24 "$network.0/24"
  change cluster.herd '"worker[130..140 step 10]"' "$(jq --null-input --compact-output '$ARGS.positional' --args "$@")"
  # Nomad loses the output of a task that exits before its logger has attached (hashicorp/nomad issue 6931).
  change cluster.herd '["date", "+report of %F"]' '["sh", "-c", "date \"+report of %F\"; sleep 10"]'
  shorten_route_intervals
  pin_nomad <"$base/herd.lock" >"$source/herd.lock"
  compile
  prepare_nomad_images

  mkdir "$disks"
  mount -t tmpfs -o size=12g tmpfs "$disks"
  start_switch
  start_workstation
  : >"$home/environment"
  for host in "${machines[@]}" "$@"; do new_server "$host"; done
  for host in "$@"; do serve_nomad_package "mirror-$host" nsenter --target "${machine_pid[$host]}" --net; done
  on workstation git init --quiet
  expect 0 workstation generated/e2e/nomad/keys.sh nomad
  log "the machines are up"
}

# Sets $nomad_package to a directory that contains nomad.deb.
prepare_nomad_package() {
  nomad_binary=$("$harness/conda.sh" nomad)/nomad
  cached nomad-package "$(stat --dereference --format '%s %Y' "$nomad_binary" | key_of)" make_nomad_package
  nomad_package=$cached
}

make_nomad_package() {
  install -D "$nomad_binary" "$WORK/package/usr/bin/nomad"
  mkdir "$WORK/package/DEBIAN"
  printf '%s\n' 'Package: nomad' 'Version: 1.11.3-1' 'Architecture: amd64' 'Maintainer: Test <test@example.com>' \
    'Description: Nomad for tests' >"$WORK/package/DEBIAN/control"
  dpkg-deb --build -Znone "$WORK/package" "$1/nomad.deb" >/dev/null
  rm -r "$WORK/package"
  sha256sum <"$1/nomad.deb" | cut -d ' ' -f 1 >"$1/sha256"
}

# Adds the package to the lock file on stdin.
pin_nomad() {
  jq --arg digest "sha256:$(<"$nomad_package/sha256")" --arg url "http://127.0.0.1:$mirror_port/nomad.deb" \
    '.debs["https://apt.releases.hashicorp.com bookworm nomad=1.11.3-1"] = { $digest, $url, version: "1.11.3-1" }'
}

# serve_nomad_package NAME [COMMAND…]: starts the mirror, in the network namespace that COMMAND enters.
serve_nomad_package() {
  start "$1" "${@:2}" python3 -m http.server --bind 127.0.0.1 --directory "$nomad_package" "$mirror_port"
  wait_for 60 "the mirror" "${@:2}" curl --silent --fail --noproxy '*' "http://127.0.0.1:$mirror_port/sha256"
}

# Sets $images. The build downloads the package from a fixed port of the real host, so scenarios take turns.
prepare_nomad_images() {
  local lock
  exec {lock}<"$nomad_package"
  flock "$lock"
  serve_nomad_package mirror
  local server=$started
  cached_images "$source"
  stop "$server"
  exec {lock}<&-
}

# nomad_cli HOST ARG…: runs the Nomad CLI in the container of a server.
nomad_cli() { on "$1" docker exec nomad nomad "${@:2}"; }

greeting() {
  at_switch curl --silent --fail --max-time 10 --header 'Host: www.example.com' "http://$(address_of "$1")/"
}

# nomad_api PATH: sends a GET request with the management token to the server $via, by default ops100.
nomad_api() { nomad_cli "${via:-ops100}" operator api "/v1/$1" </dev/null; }
nomad_leader() {
  nomad_api operator/raft/configuration |
    jq --exit-status --raw-output '.Servers[] | select(.Leader).Node | rtrimstr(".global")'
}
has_three_voters() { nomad_api operator/autopilot/health | jq --exit-status '.Healthy and (.Voters | length) == 3'; }

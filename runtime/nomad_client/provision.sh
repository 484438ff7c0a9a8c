# shellcheck shell=bash
# The code of slaves/POOL/provision.sh for a Nomad client.
#
# The configuration and the start script are in $private beside the secrets, so that they are rolled back together.
import agent/address agent/log agent/private_files agent/services agent/values common/apt common/files common/paths
import common/messages common/project common/report common/this_host

# The script sets these, in addition to those of agent/values.sh.
http_port='' certificate='' directories=() host_config=''

readonly unit=/etc/systemd/system/nomad.service binaries=${path_of[nomad]}
binary='' # the pinned one
wait_seconds=60

provision_usage() {
  cat <<END
Usage: ${0##*/} [--dry-run | --status] [--json] [--prune] [--join] [--wait SECONDS]

Provision this host as a Nomad client of cluster $cluster. The script is idempotent.

It installs the Nomad binary that herd.lock pins, client.json next to this script, the client's secrets and the
directories that tasks mount. The client is restarted only if something changed, and its tasks keep running.

Options:
  --dry-run       Show what would be done
  --status        Print the client's status and exit with 0 (up to date), 3 (out of date) or 1 (not running)
  --json          Print a JSON report, and the log on standard error; --status then exits with 0
  --prune         Remove the permissions that no app needs any more, such as capabilities and host mounts
  --join          Start a new client, or exit with 3 if it must wait for a secret
  --wait SECONDS  Timeout for the client to register with the servers (default: $wait_seconds)
  --help          Show this help and exit

Environment:
  HERD_HOST       Name of this host (default: the short host name)
  HERD_SECRETS    Directory with a file for each delivered secret (default: the installed copies)

Exit status: 0 success, 1 failure (the previous configuration, if any, is restored), 2 could not run, 3 a manual step is
required.
END
}

read_options() {
  while (($#)); do
    case $1 in
      --dry-run) set_mode plan ;;
      --status) set_mode status ;;
      --json) start_reports ;;
      --prune) enable_prune ;;
      --join) enable_join ;;
      --wait)
        [[ ${2-} =~ ^[0-9]{1,6}$ ]] || abort "$could_not_run" "--wait requires a number of seconds"
        wait_seconds=$((10#$2))
        shift
        ;;
      --help | -h)
        provision_usage
        finish "$converged"
        ;;
      *) abort "$could_not_run" "unknown option $1; see --help" ;;
    esac
    shift
  done
}

# Fails if another program on this host would compete with the client.
may_change() {
  local other
  for other in mesos-agent mesos-slave; do
    if is_active "$other"; then
      manual_step "drain this host, then run systemctl disable --now $(quoted "$other")"
    fi
  done
  if is_active nomad && ! grep -qsF "$private/start" "$unit"; then
    manual_step "herdc did not install the running Nomad agent; drain this host, then run systemctl disable --now nomad"
  fi
  ((result == converged))
}

# --- The binary ---

install_tools() {
  if { command -v curl && command -v jq; } >/dev/null || ! begin_change 'add: the packages curl and jq'; then
    return 0
  fi
  apt_get update
  apt_get install --yes curl jq # curl recommends ca-certificates
}

# print_binary PACKAGE
print_binary() { dpkg-deb --fsys-tarfile "$1" | tar --extract --to-stdout --wildcards '*usr/bin/nomad'; }

# Installs only the binary from the package, under the package's checksum, so that a rollback needs no download.
install_binary() {
  if [[ -x $binary ]] || ! begin_change "add: $package_name $package_version"; then
    return 0
  fi
  mkdir -p "$binaries"
  curl --fail --silent --show-error --location --retry 3 --output "$binary.deb" --url "$package_url" ||
    abort "$failed" "cannot download $package_url; if it was withdrawn," \
      "run \`herdc lock --refresh $(quoted "$package_name")\`"
  if [[ $(sha256sum <"$binary.deb") != "$package_sha256  -" ]]; then
    rm -f "$binary.deb"
    abort "$failed" "$package_url does not match its checksum in herd.lock, so it was not installed"
  fi
  replace_file "$binary" 0755 print_binary "$binary.deb"
  rm "$binary.deb"
}

# --- Configuration ---

make_directories() {
  local i path
  for ((i = 0; i < ${#directories[@]}; i += 2)); do
    path=${directories[i]}
    [[ ! -e $path ]] || continue
    begin_change "add: the directory $path" || continue
    mkdir -p -- "$path.herd-new"
    chown -- "${directories[i + 1]}" "$path.herd-new"
    mv -T -- "$path.herd-new" "$path"
  done
}

# Prints the configuration that depends on this host's network.
print_network() {
  local interface
  read -r _ interface _ < <(ip -o addr show to "$ip/32" | grep -vw wg-herd) # the tunnel has the address too
  [[ $interface =~ ^[A-Za-z0-9_.-]+$ ]] ||
    abort "$could_not_run" "cannot use the interface $interface, which has the address $ip"
  printf '{"advertise": {"http": "%s", "rpc": "%s", "serf": "%s"}, "client": {"network_interface": "%s"}}' \
    "$ip" "$ip" "$ip" "$interface"
}

# Prints client.json with the permissions of the installed one added, or nothing if those add none.
print_widened() {
  [[ -f $private/config/client.json ]] && command -v jq >/dev/null || return 0
  jq --sort-keys --slurpfile installed "$private/config/client.json" \
    "${runtime_files['nomad_client/widened.jq']}" "$tree/client.json"
}

# Without --prune, permissions stay: an app that has moved away or is no longer declared may still have to restart.
choose_config() {
  local widened removal='remove: the permissions that no app needs any more'
  widened=$(print_widened)
  if [[ -z $widened || -n $prune ]]; then
    if [[ -n $widened ]]; then
      log_change "$removal"
    fi
    add_private_copy config/client.json "$tree/client.json"
    return 0
  fi

  add_removal "$removal"
  if [[ $widened == "$(jq --sort-keys . "$private/config/client.json")" ]]; then
    add_private_copy config/client.json "$private/config/client.json"
  else
    add_private_text config/client.json "$widened"$'\n'
  fi
}

install_files() {
  local network
  choose_config
  network=$(print_network)
  add_private_text config/host.json "$host_config"
  add_private_text config/network.json "$network"
  add_private_text start "[ ! -f $private/environment ] || . $private/environment
exec $binary agent -config $private/config
"
  install_private '*'
  remove_unused_own_files
}

# KillMode keeps the tasks running during a restart. Source: Nomad 1.11, .release/linux/package.
print_unit() {
  cat <<END
[Unit]
Description=Nomad client
Wants=network-online.target docker.service
After=network-online.target docker.service

[Service]
ExecStart=/bin/sh $private/start
KillMode=process
KillSignal=SIGINT
LimitNOFILE=65536
LimitNPROC=infinity
TasksMax=infinity
OOMScoreAdjust=-1000
Restart=always
RestartSec=2

[Install]
WantedBy=multi-user.target
END
}

install_unit() {
  if [[ ! -f $unit || $(<"$unit") != "$(print_unit)" ]]; then
    mark_private_changed
    begin_change "add: $unit" || return 0
    replace_file "$unit" 0644 print_unit
    systemctl daemon-reload
  fi
  if ! systemctl is-enabled --quiet nomad.service && begin_change "update in place: start nomad at boot"; then
    systemctl enable --quiet nomad.service
  fi
}

# --- Restarting ---

# Tests whether the servers list this client as ready. The client forwards the request to them, which verifies its
# certificate and theirs. Its secret ID may read its own node. Source: Nomad 1.11, nomad/node_endpoint.go.
is_registered() {
  local state
  local -a target
  state=$(jq --raw-output .data_dir "$private/config/client.json" 2>/dev/null)/client
  [[ -s $state/client-id && -s $state/secret-id ]] || return 1
  target=("http://127.0.0.1:$http_port/v1/node/$(<"$state/client-id")")
  if [[ -n $certificate ]]; then
    target=(--insecure --cert "$certificate" "${target[0]/http/https}")
  fi
  [[ $(printf 'X-Nomad-Token: %s\n' "$(<"$state/secret-id")" |
    curl --silent --fail --noproxy '*' --max-time 5 --header @- "${target[@]}" | jq --raw-output .Status) == ready ]]
}

await_registration() {
  local deadline=$((SECONDS + wait_seconds))
  until is_registered; do
    is_active nomad && ((SECONDS < deadline)) || return 1
    sleep 1 9>&-
  done
}

restart_client() {
  begin_change "restart: nomad" || return 0
  if systemctl restart nomad.service && await_registration; then
    accept_agent_files
    find "$binaries" -type f ! -path "$binary" -delete
    return 0
  fi
  log_error "the client stopped, or did not register with the servers within $wait_seconds s; its log ends with:"
  journalctl --unit nomad.service --output cat --lines 15 --no-pager | log_quoted || true
  if [[ -e $private/previous/start ]] && restore_agent_files; then
    log_error "rolled back to the previous configuration, secrets and binary"
    systemctl restart nomad.service || true
  fi
  finish "$failed"
}

# Nothing renews the certificates automatically, and the whole cluster stops communicating when they expire.
warn_of_expiry() {
  local source=${private_sources[${certificate#"$private/"}]-}
  [[ -n $source ]] && command -v openssl >/dev/null || return 0
  openssl x509 -checkend $((60 * 86400)) -in "$source" &>/dev/null ||
    remind "the certificates of Nomad expire within 60 days; renew them with nomad/keys.sh --renew, and deploy"
}

provision_main() {
  trap 'log_failed_step; exit "$failed"' EXIT
  trap '' PIPE
  set_program nomad
  locate_pool
  add_own_files config start
  binary=$binaries/$package_sha256

  read_options "$@"
  if [[ -z $package_url ]]; then
    abort_without_pin
  fi
  find_agent_host
  find_ip
  command -v systemctl >/dev/null || abort "$could_not_run" "this host does not have systemd"
  if [[ $mode == up ]]; then
    lock_agent
  elif [[ $mode == status ]]; then
    status_of_stopped
  fi
  read_private_entries
  if may_change; then
    install_tools
    install_binary
    make_directories
    install_files
    install_app_files
    install_unit
    if [[ -n $private_changed ]] || ! is_active nomad || { [[ $mode != status ]] && ! is_registered; }; then
      restart_client
    fi
  fi
  if [[ $mode == status ]]; then
    report_status
  fi
  if [[ -n $quiet ]]; then
    log_progress keep
  fi
  if [[ -n $certificate ]]; then
    warn_of_expiry
  fi
  if [[ $mode != up ]]; then
    conclude "$converged"
  fi
  conclude "$result"
}

report_status() {
  if [[ -z $quiet ]]; then
    print_line "$host: nomad is running, but out of date (see --dry-run)"
    conclude "$waiting"
  elif ! is_registered; then
    print_line "$host: nomad is running, but the servers do not list it as ready"
    add_note "the servers do not list this client as ready"
    conclude "$failed"
  fi
  print_line "$host: nomad is running and up to date, with ip $ip"
  conclude "$converged"
}

# shellcheck shell=bash
# --- Provisioning a Nomad client ---
#
# The configuration and the start script are in $private beside the secrets, so that they are rolled back together.

readonly program=nomad unit=/etc/systemd/system/nomad.service binaries=/var/lib/herd/nomad
readonly binary=$binaries/$package_sha256
own_files+=(config start)
wait_seconds=60

provision_usage() {
  cat <<END
Usage: ${0##*/} [--dry-run | --status] [--json] [--prune] [--wait SECONDS]

Provision this host as a Nomad client of cluster $cluster. The script is idempotent.

It installs the Nomad binary that herd.lock pins, client.json next to this script, the client's secrets and the
directories that tasks mount. The client is restarted only if something changed, and its tasks keep running.

Options:
  --dry-run       Show what would be done; --plan is an alias
  --status        Print the client's status and exit with 0 (up to date), 3 (out of date) or 1 (not running)
  --json          Print a JSON report, and the log on standard error; --status then exits with 0
  --prune         Remove the permissions that no app needs any more, such as capabilities and host mounts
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
      --dry-run | --plan) mode=plan ;;
      --status) mode=status ;;
      --json) start_reports ;;
      --prune) prune=yes ;;
      --wait)
        [[ ${2-} =~ ^[0-9]{1,6}$ ]] || die "$could_not_run" "--wait requires a number of seconds"
        wait_seconds=$((10#$2))
        shift
        ;;
      --help | -h)
        provision_usage
        finish "$converged"
        ;;
      *) die "$could_not_run" "unknown option $1; see --help" ;;
    esac
    shift
  done
}

is_active() { systemctl is-active --quiet "$1.service"; }

# Fails if another program on this host would compete with the client.
may_change() {
  local other
  for other in mesos-agent mesos-slave; do
    ! is_active "$other" || manual_step "drain this host, then run systemctl disable --now $other"
  done
  if is_active nomad && ! grep -qsF "$private/start" "$unit"; then
    manual_step "herdc did not install the running Nomad agent; drain this host, then run systemctl disable --now nomad"
  fi
  ((result == converged))
}

# --- The binary ---

install_tools() {
  if { command -v curl && command -v jq; } >/dev/null || ! begin_change 'add: the packages curl and jq'; then return 0; fi
  apt-get update 9>&-
  DEBIAN_FRONTEND=noninteractive apt-get install --yes curl jq 9>&- # curl recommends ca-certificates
}

# Installs only the binary from the package, under the package's checksum, so that a rollback needs no download.
install_binary() {
  if [[ -x $binary ]] || ! begin_change "add: $package_name $package_version"; then return 0; fi
  mkdir -p "$binaries"
  curl --fail --silent --show-error --location --retry 3 --output "$binary.deb" --url "$package_url" ||
    die "$failed" "cannot download $package_url; if it was withdrawn, run \`herdc lock --refresh $package_name\`"
  if [[ $(sha256sum <"$binary.deb") != "$package_sha256  -" ]]; then
    rm -f "$binary.deb"
    die "$failed" "$package_url does not match its checksum in herd.lock, so it was not installed"
  fi
  dpkg-deb --fsys-tarfile "$binary.deb" | tar --extract --to-stdout --wildcards '*usr/bin/nomad' >"$binary.new"
  chmod 0755 "$binary.new"
  sync "$binary.new"
  mv -T "$binary.new" "$binary"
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
  read -r _ interface _ < <(ip -o addr show to "$ip/32")
  [[ $interface =~ ^[A-Za-z0-9_.-]+$ ]] || die "$could_not_run" "cannot use the interface $interface, which has the address $ip"
  printf '{"advertise": {"http": "%s", "rpc": "%s", "serf": "%s"}, "client": {"network_interface": "%s"}}' "$ip" "$ip" "$ip" "$interface"
}

# Prints client.json with the permissions of the installed one added, or nothing if those add none.
print_widened() {
  [[ -f $private/config/client.json ]] && command -v jq >/dev/null || return 0
  jq --sort-keys --slurpfile installed "$private/config/client.json" '
    def keep(setting; combine): path(setting) as $path | ($installed[0] | getpath($path)) as $old
      | if $old == null then . else setpath($path; if getpath($path) == null then $old else [getpath($path), $old] | combine end) end;
    def milliseconds: try (rtrimstr("ms") | tonumber) catch infinite;
    . as $desired
    | keep(.plugin.docker.config.volumes.enabled; .[0])
    | keep(.plugin.docker.config.allow_privileged; .[0])
    | keep(.plugin.raw_exec.config.enabled; .[0])
    | keep(.plugin.docker.config.allow_caps; if .[1] - .[0] == [] then .[0] else add | unique end)
    | keep(.client.max_kill_timeout; reverse | max_by(milliseconds))
    | select(. != $desired)' "$tree/client.json"
}

# Without --prune, permissions stay: an app that has moved away or is no longer declared may still have to restart.
choose_config() {
  local widened removal='remove: the permissions that no app needs any more'
  widened=$(print_widened)
  [[ -z $widened || -n $prune ]] || removals+=("$removal")
  if [[ -z $widened || -n $prune ]]; then
    [[ -z $widened ]] || log_change "$removal"
    private_sources["config/client.json"]=$tree/client.json
  elif [[ $widened == "$(jq --sort-keys . "$private/config/client.json")" ]]; then
    private_sources["config/client.json"]=$private/config/client.json
  else
    private_environments["config/client.json"]=$widened$'\n'
  fi
}

install_files() {
  choose_config
  private_environments["config/host.json"]=$host_config
  private_environments["config/network.json"]=$(print_network)
  private_environments["start"]="[ ! -f $private/environment ] || . $private/environment
exec $binary agent -config $private/config
"
  install_private '*'
  remove_unused_private "$private"/{{,env-}secrets/*,environment,docker/config.json}
  [[ ! -d $private/previous ]] || private_changed=yes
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
    private_changed=yes
    begin_change "add: $unit" || return 0
    print_unit >"$unit.herd-new"
    mv -T "$unit.herd-new" "$unit"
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
  [[ -z $certificate ]] || target=(--insecure --cert "$certificate" "${target[0]/http/https}")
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
  journalctl --unit nomad.service --output cat --lines 15 --no-pager | sed 's/^/  | /' >&2 || true
  if [[ -e $private/previous/start ]] && restore_agent_files 2>/dev/null; then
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
  trap 'log_error "step failed: $step. Fix the error above and run this script again"; exit "$failed"' EXIT
  trap '' PIPE
  read_options "$@"
  [[ -n $package_url ]] ||
    die "$failed" "$pool is skipped: herd.lock does not pin package $package_name; run \`herdc lock\` and then \`herdc build\`"
  find_host
  find_ip
  command -v systemctl >/dev/null || die "$could_not_run" "this host does not have systemd"
  if [[ $mode == up ]]; then
    ((EUID == 0)) || die "$could_not_run" "run this script as root"
    mkdir -p /run/herd
    exec 9>/run/herd/nomad.lock
    flock -n 9 || die "$could_not_run" "another run of this script is in progress"
  elif [[ $mode == status ]]; then
    status_of_stopped
  fi
  read_private_entries
  if may_change; then
    install_tools
    install_binary
    make_directories
    install_files
    install_app_secrets
    install_unit
    if [[ -n $private_changed ]] || ! is_active nomad || { [[ $mode != status ]] && ! is_registered; }; then restart_client; fi
  fi
  if [[ $mode == status ]]; then report_status; fi
  [[ -z $quiet ]] || log keep
  [[ -z $certificate ]] || warn_of_expiry
  if [[ $mode != up ]]; then conclude "$converged"; fi
  conclude "$result"
}

report_status() {
  if [[ -z $quiet ]]; then
    print_line "$host: nomad is running, but out of date (see --plan)"
    conclude "$waiting"
  elif ! is_registered; then
    print_line "$host: nomad is running, but the servers do not list it as ready"
    notes+=("the servers do not list this client as ready")
    conclude "$failed"
  fi
  print_line "$host: nomad is running and up to date, with ip $ip"
  conclude "$converged"
}

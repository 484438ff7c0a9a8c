# shellcheck shell=bash
# --- Retiring a host ---

retire_usage() {
  cat <<END
Usage: ${0##*/} [--dry-run] [--json] [--force] [--remove NAME]

Remove cluster $cluster from this host, which the source lists in \`retired\`: its containers, secrets, systemd units,
firewall rules and generated files. The data in its volumes is kept. The script is idempotent.

Options:
  --dry-run      Show what would be done; --plan is an alias
  --json         Print reports as JSON, and the log on the standard error
  --remove NAME  Remove only the containers of that service
  --force        Remove a member of an ensemble although its rolling-update gate objects
  --help         Show this help and exit

Exit status: 0 success, 1 failure, 2 could not run, 3 an ensemble still needs this host.
END
}

# A unit is recognized by its command, because the name of one deployment can be a prefix of another's.
remove_units() {
  local unit name
  local -a units=()
  has_systemd || return 0
  mapfile -t units < <(grep -lsE -- "^ExecStart=$state_root/(tree|releases)/${deployment//./\\.}/" /etc/systemd/system/herd-*.service)
  for unit in "${units[@]}"; do
    name=${unit##*/}
    systemctl disable --quiet --now "$name" "${name%.service}.timer" 2>/dev/null || systemctl disable --quiet "$name"
    rm -rf -- "$unit" "$unit.d" "${unit%.service}.timer"
  done
  systemctl daemon-reload
}

remove_agent() {
  local name
  has_claim "$deployment" agent: || return 0
  write_record "$deployment/drained" # its scheduler remembers that, should the host return
  for name in mesos-slave mesos-agent nomad; do
    ! systemctl is-enabled --quiet "$name.service" 2>/dev/null || systemctl disable --quiet --now "$name.service"
    rm -f -- "/etc/systemd/system/$name.service.d/herd-firewall.conf"
  done
  rm -rf -- "$state_root/agent" "$owners/$deployment/services/agent:"
}

# The certificates that a proxy has ordered come with their private keys; see stdlib/haproxy/certificates.sh.
remove_certificates() {
  local path
  while read -r _ path; do
    [[ ! $path =~ ^$state_root/data/[^/.]+$ || ! -f $path/acme/lock ]] || rm -rf -- "$path/acme"
  done < <(cat -- "$owners/$deployment"/volumes/* 2>/dev/null)
}

# The records of the volumes stay, so that the data keeps its owner. The entries in /etc/hosts go last, because their
# absence marks the host as retired.
retire() {
  local -a rules=("$firewall_dir/$first_name".rules* "$firewall_dir/$first_name"[._]*.rules*)
  remove_agent
  remove_units
  [[ ! -e $firewall_dir/load ]] || with_network_lock drop_rules "${rules[@]}" || die "$failed" "failed to unload the firewall rules"
  remove_certificates
  rm -rf -- "$owners/$deployment"/{record,commands} "$state_root"/{tree,releases}/"${deployment:?}"
  sed -i "/^# herd begin ${deployment//./\\.}\$/,/^# herd end /d" /etc/hosts
  print_line "$host: retired; the data is kept"
}

retire_main() {
  local -a passed=()
  while (($# > 0)); do
    case $1 in
      --help | -h) retire_usage && return ;;
      --remove) removing=${2:?requires the name of a service} && shift ;;
      *) passed+=("$1") ;;
    esac
    shift
  done
  parse_options "${passed[@]}"
  pruning=yes
  find_host
  require_ownership
  if command -v docker >/dev/null; then
    require_docker
    handle_orphans
  fi
  [[ -z $removing ]] || return 0
  if [[ $mode == up ]]; then retire; else print_line "$host: remove: the secrets, units, rules and generated files of $deployment"; fi
}

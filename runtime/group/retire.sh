# shellcheck shell=bash
# core/herd.retire.sh, which removes the deployment from a host that has left the cluster.
import common/messages common/paths common/project common/this_host docker/client group/orphans host/adoptions
import host/firewall host/holds host/inventory host/lifetimes host/ownership host/records host/volume_files
import encryption/files encryption/stages service/container/options common/flush

retire_usage() {
  cat <<END
Usage: $script_name [--dry-run] [--json] [--skip-gate=SERVICE] [--remove NAME]

Remove cluster $cluster from this host, which the source lists in \`retired\`: its containers and those that they have
adopted, its secrets, kept logs, systemd units, firewall rules, tunnel and generated files, and the holds on Docker's
packages. The data in its volumes is kept. The script is idempotent.

Options:
  --dry-run      Show what would be done
  --json         Print reports as JSON, and the log on the standard error
  --remove NAME  Remove only the containers of that service
  --skip-gate=SERVICE
                 Remove a member of that ensemble even if the others need it for their quorum
  --help         Show this help and exit

Exit status: 0 success, 1 failure, 2 could not run, 3 an ensemble still needs this host.
END
}

retire_main() {
  local only=''
  local -a passed=()
  load_project
  while (($# > 0)); do
    case $1 in
      --help | -h) retire_usage && return ;;
      --remove)
        [[ -n ${2-} ]] || die "$could_not_run" "--remove requires the name of a service"
        only=$2
        shift
        ;;
      *) passed+=("$1") ;;
    esac
    shift
  done
  parse_options "${passed[@]}"
  reject_further_args
  find_host
  set_log_prefix "$host"
  require_ownership

  if has_docker_client; then
    handle_orphans prune "$only"
  fi
  if [[ -n $only ]]; then
    return 0
  elif [[ ${options[mode]} == up ]]; then
    retire_host
  else
    log "remove: the secrets, units, rules and generated files of $deployment"
  fi
}

# The records of the volumes stay, so that the data keeps its owner. The entries in /etc/hosts go last, because their
# absence marks the host as retired.
retire_host() {
  local prefix=$firewall_directory/$first_name
  local -a rule_files=("$prefix".rules* "$prefix"{.,_}*.rules*)
  if has_docker_client; then
    require_inventory
    remove_predecessors || die "$failed" "failed to remove an adopted container"
  fi
  if ! has_other_deployment; then
    release_holds || die "$failed" "failed to release the holds on Docker's packages"
  fi
  remove_agent
  remove_units
  if read_tunnel; then
    remove_tunnel || die "$failed" "failed to remove the tunnel"
  fi
  if [[ -e $firewall_directory/load ]]; then
    with_network_lock drop_rules "${rule_files[@]}" || die "$failed" "failed to unload the firewall rules"
  fi
  remove_certificates
  remove_files deployment
  sed -i "/^# herd begin ${deployment//./\\.}\$/,/^# herd end /d" "$system_hosts_file"
  flush_host_files
  log "retired; the data is kept"
}

# Tests whether this host is set up for another deployment too.
has_other_deployment() { grep '^# herd begin ' "$system_hosts_file" | grep -vxF "# herd begin $deployment" >/dev/null; }

remove_agent() {
  local unit
  has_claim "$deployment" agent: || return 0
  write_record "${path_of[drained_host]}" # its scheduler remembers that, should the host return
  for unit in mesos-slave.service mesos-agent.service nomad.service; do
    if systemctl is-enabled --quiet "$unit" 2>/dev/null; then
      systemctl disable --quiet --now "$unit"
    fi
    rm -f -- "$unit_directory/$unit.d/herd-firewall.conf"
  done
  remove_files agent
}

# A unit is recognized by its command, because the name of one deployment can be a prefix of another's.
remove_units() {
  local command="^ExecStart=(${path_of[tree]%/*}|${path_of[releases]%/*})/${deployment//./\\.}/" file unit
  local -a files
  has_systemd || return 0
  mapfile -t files < <(grep -lsE -- "$command" "$unit_directory"/herd-*.service)
  for file in "${files[@]}"; do
    unit=${file##*/}
    systemctl disable --quiet --now "${unit%.service}.timer" 2>/dev/null || true # not all have one
    systemctl disable --quiet --now "$unit"
    rm -rf -- "$file" "$file.d" "${file%.service}.timer"
  done
  systemctl daemon-reload
}

# The certificates that a proxy has ordered come with their private keys; see stdlib/haproxy/certificates.sh.
remove_certificates() {
  local path
  while read -r _ path; do
    if [[ $path =~ ^"${path_of[storage]%/*}"/[^/.]+$ ]] && read_volume_file "$path" acme/lock '' >/dev/null; then
      rm -rf -- "$path/acme"
    fi
  done < <(cat -- "${path_of[volumes]%/*}"/* 2>/dev/null)
}

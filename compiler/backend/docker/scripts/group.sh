# shellcheck shell=bash
# --- All services of a machine group ---

group=''    # name of the machine group
pruning=''  # set by --prune
removing='' # set by --remove
directory='' # directory of the service scripts
services=() # "service host host ...", from GROUP-up.d
has_services='' # whether GROUP-up.d must exist
blocking_jobs=() # the jobs among them that must succeed before the rest is deployed

group_usage() {
  cat <<END
Usage: ${0##*/} [--dry-run | --status] [OPTION...]

Run the script of each service that machine group $group has on this host, in start order. Options are passed on to
each script. If a job fails, the remaining services are skipped.

If a service sets rolling_update.gate, that program, the rolling-update gate, must approve each replacement of its
container. It keeps too many members of an ensemble from stopping at once.

Options:
  --dry-run       Show what would be done; --plan is an alias
  --status        Print the status of each container
  --json          Print reports as JSON, and the log on the standard error
  --wait SECONDS  Timeout for each service to become healthy (default: 60)
  --prune         Remove this deployment's containers that are no longer declared for this host; data is kept
  --remove NAME   Remove only the containers of that undeclared service, and run no other script
  --force         Bypass the rolling-update gates, for example when the other members are permanently lost
  --help          Show this help and exit

Environment:
  HERD_HOST       Name of this host (default: the short host name)

The exit status is the worst among the scripts. From best to worst: 0 success, 3 waiting for other hosts, 2 could not
run, 1 failure.
END
}

# Sets `host_services` to the services that run on this host.
host_services=()
find_services() {
  local row
  source_entries "$directory/.." "core/$group-up.d"
  # An incomplete copy would otherwise make every container an orphan.
  [[ -z $has_services || ${#services[@]} -gt 0 ]] || die "$could_not_run" "$directory/$group-up.d is missing; copy the whole generated directory"
  sort_entries services
  for row in "${services[@]}"; do
    [[ " ${row#* } " != *" $host "* ]] || host_services+=("${row%% *}")
  done
}

# worse_of A B: prints the worse of two exit statuses, in the order 0, 3, 2, 1. Any other status, such as that of a
# killed script, counts as 1.
worse_of() {
  case $1,$2 in
    0,0) echo "$converged" ;;
    [03],[03]) echo "$waiting" ;;
    [023],[023]) echo "$could_not_run" ;;
    *) echo "$failed" ;;
  esac
}

# Reports this deployment's containers that belong to no service of this host, and removes them with --prune.
handle_orphans() {
  local row id name code worst=0
  read_containers || die "$could_not_run" "failed to list containers"
  for row in "${container_rows[@]}"; do
    read -r id name _ <<<"$row"
    is_orphan "${service_of[$id]-}" || continue
    code=0
    handle_orphan "$name" "${service_of[$id]}" </dev/null || code=$?
    worst=$(worse_of "$worst" "$code")
  done
  [[ -n $pruning && $mode == up ]] || return "$worst"
  [[ -n $removing ]] || prune_adopted || worst=$failed
  for name in "$owners/$deployment"/services/*[!:]; do
    ! is_orphan "${name##*/}" || release_claim "${name##*/}"
  done
  return "$worst"
}

is_orphan() { [[ -n $1 && " ${host_services[*]} " != *" $1 "* && $1 == "${removing:-$1}" ]]; } # SERVICE

handle_orphan() { # CONTAINER SERVICE
  if [[ $1 == "$2" ]] && runs_elsewhere "$2"; then
    leave_service "$2"
  elif [[ -z $pruning || $mode != up ]]; then
    print_line "$host $2: remove: container $1 is no longer declared for this host; --prune removes it and keeps its data"
  else
    prune "$@"
  fi
}

# Tests whether the service still exists and this host was removed from it. Only then does its script accept this host.
runs_elsewhere() { [[ -e $directory/$1.sh ]] && HERD_HOST=$host "$directory/$1.sh" --plan >/dev/null 2>&1; }

leave_service() { # SERVICE
  local -a how=()
  case $mode in
    plan | status) how=("--$mode") ;;
    describe) how=(--plan) ;;
    up) [[ -z $pruning ]] || how=(--leave ${force:+--force}) ;;
  esac
  if [[ -n $report_fd && $mode == up ]]; then
    HERD_HOST=$host "$directory/$1.sh" "${how[@]}" --json >&"$report_fd"
  else
    HERD_HOST=$host "$directory/$1.sh" "${how[@]}"
  fi
}

prune() { # CONTAINER SERVICE
  id_of[$1]=$1
  inspect "$1"
  # The service's script is gone, so the gate and the host names come from the container's labels.
  mapfile -t gate < <(own_label "$1" gate | grep .)
  read -r gate_image gate_id gate_digest <<<"${gate[0]-}" || true
  gate=("${gate[@]:1}")
  mapfile -t flags < <(grep -e '^--network=' <<<"$live_description")
  mapfile -t host_entries < <(grep -e '^--add-host=' <<<"$live_description")
  read_host_entries "$2"
  remove_job "$1" "$2" || return
  may_leave "$1" "$2" || return
  remove_container "$1" "$2"
}

# Runs a service's script. In a directory that machines/deploy.sh delivered, this is the script that last deployed
# the service, so that a reboot neither applies nor reverts part of a failed or partial deployment.
run_service() { # SERVICE [OPTION...]
  local script=$directory/$1.sh links=$state_root/releases/$deployment/services
  if [[ $directory/../../services -ef $links ]]; then
    script=$links/$1/core/$1.sh
    [[ -e $script ]] || { print_line "$host $1: skipped, because its first deployment has not finished" && return; }
  fi
  HERD_HOST=$host "$script" "${@:2}" >&"${report_fd:-1}"
}

group_main() {
  local name code worst=0
  local -a passed=()
  while (($# > 0)); do
    name=$1
    shift
    case $name in
      --help | -h) group_usage && return ;;
      --prune) pruning=yes ;;
      --remove)
        [[ -n ${1-} ]] || die "$could_not_run" "--remove requires the name of a service"
        pruning=yes removing=$1
        shift
        ;;
      --init-volume) die "$could_not_run" "--init-volume applies to a single service; pass it to the script of that service" ;;
      *) passed+=("$name") ;;
    esac
  done
  set -- "${passed[@]}"
  parse_options "$@" # reject invalid options before any service script runs
  find_host
  require_docker
  directory=$(dirname -- "$0")
  find_services
  require_ownership "${host_services[@]}"
  if [[ -n $removing ]]; then
    handle_orphans
    return
  fi
  [[ ${#host_services[@]} -gt 0 ]] || print_line "$host: no services are declared for this host"
  trap 'die "$failed" "interrupted; the remaining services were skipped"' INT # runs after the current script has rolled back
  for name in "${host_services[@]}"; do
    code=0
    run_service "$name" "$@" || code=$?
    if ((code != 0)) && [[ $mode == up && " ${blocking_jobs[*]} " == *" $name "* ]]; then
      die "$code" "job $name did not succeed; the remaining services were skipped"
    fi
    worst=$(worse_of "$worst" "$code")
  done
  code=0
  handle_orphans || code=$?
  return "$(worse_of "$worst" "$code")"
}

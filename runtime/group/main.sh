# shellcheck shell=bash
# core/GROUP-up.sh, which runs the scripts of all services on this host.
import common/entries common/files common/lists common/messages common/paths common/project common/report
import common/this_host docker/client group/orphans group/watcher host/ownership service/container/options

# Set by the script.
group=''        # the name of the group of machines
has_services='' # `yes` if GROUP-up.d must exist

# Set by the files in GROUP-up.d.
services=()      # "SERVICE HOST..."
blocking_jobs=() # the jobs among them that must succeed before the rest is deployed

# For each service, those in its `comes_after` that must have started before it, but need not be healthy yet.
declare -gA comes_after_start=()

host_services=() # the services of this host, in start order
on_trial=()      # those that have started, but whose health has not been judged
booted=()        # those that the boot unit need not run again
worst_status=$converged

group_usage() {
  cat <<END
Usage: $script_name [--dry-run | --status] [OPTION...]

Run the script of each service that machine group $group has on this host, in start order. Options are passed on to
each script. If a job fails, the remaining services are skipped.

If a service sets upgrade.gate, that program must approve each replacement of its container. It keeps
too many members of an ensemble from stopping at once.

Options:
  --dry-run       Show what would be done
  --status        Print the status of each container
  --json          Print reports as JSON, and the log on the standard error
  --wait SECONDS  Timeout for each service to become healthy (default: 60)
  --prune         Remove this deployment's containers that are no longer declared for this host; data is kept
  --remove NAME   Remove only the containers of that undeclared service, and run no other script
  --skip-gate=SERVICE
                  Do without that approval, for example when the other members are permanently lost
  --watch=UNIT    For systemd: keep running, and start each container as soon as its disk is mounted
  --shutdown      For systemd: if the host is shutting down, stop the containers in reverse start order
  --help          Show this help and exit

Environment:
  HERD_HOST       Name of this host (default: the short host name)

The exit status is the worst among the scripts. From best to worst: 0 success, 3 waiting for other hosts, 2 could not
run, 1 failure.
END
}

group_main() {
  local orphan_task=list only='' status=0
  local -a passed=()
  while (($# > 0)); do
    case $1 in
      --help | -h) group_usage && return ;;
      --watch=?* | --shutdown)
        run_watcher "$1"
        return
        ;;
      --prune) orphan_task=prune ;;
      --remove)
        [[ -n ${2-} ]] || die "$could_not_run" "--remove requires the name of a service"
        orphan_task=prune only=$2
        shift
        ;;
      --allow-init-change | --drop-mount=* | --start | --stop | --receive=* | --test)
        die "$could_not_run" "$1 applies to a single service; pass it to the script of that service"
        ;;
      *) passed+=("$1") ;;
    esac
    shift
  done
  parse_options "${passed[@]}" # reject invalid options before any script runs
  reject_further_args

  load_project
  use_hosts_of "$group"
  find_host
  set_log_prefix "$host"
  require_docker
  find_host_services
  require_ownership "${host_services[@]}"

  if [[ -z $only ]]; then
    run_services "${passed[@]}"
  fi
  handle_orphans "$orphan_task" "$only" "${host_services[@]}" || status=$?
  worse_status "$worst_status" "$status"
  return "$REPLY"
}

# run_watcher --watch=UNIT|--shutdown: does not require the host's address, which may be missing at both times.
run_watcher() {
  local option=$1
  load_project
  use_hosts_of "$group"
  identify_host
  set_log_prefix "$host"
  find_host_services
  require_ownership
  if [[ $option == --shutdown ]]; then
    stop_at_shutdown "${host_services[@]}"
  else
    watch_mounts "${option#*=}" "${host_services[@]}"
    exec "$BASH" "$0" "$option" # a deployment may have replaced the script in the meantime
  fi
}

find_host_services() {
  local row
  source_entries "core/$group-up.d"
  # An incomplete copy would otherwise make every container an orphan.
  if [[ -n $has_services && ${#services[@]} == 0 ]]; then
    die "$could_not_run" "$generated_directory/core/$group-up.d is missing; copy the whole generated directory"
  fi
  sort_entries services
  for row in "${services[@]}"; do
    if [[ " ${row#* } " == *" $host "* ]]; then
      host_services+=("${row%% *}")
    fi
  done
}

# run_services OPTION...: runs all scripts, and sets `worst_status`. When the boot unit retries, for
# example for hours until a disk appears, this skips the services that it has already started.
run_services() {
  local name trial status progress=${path_of[booted]}
  if [[ -n ${HERD_BOOT-} ]]; then
    mapfile -t booted < <(print_files "$progress")
    rm -f -- "$progress"
  fi
  if ((${#host_services[@]} == 0)); then
    log "no services are declared for this host"
  fi
  # The trap runs after the current script has rolled back.
  trap 'die "$failed" "interrupted; the remaining services were skipped"' INT
  for name in "${host_services[@]}"; do
    ! is_listed "$name" "${booted[@]}" || continue
    judge_trials "$name" "$@"
    choose_trial "$name"
    trial=$REPLY status=0
    run_service "$name" "$@" ${trial:+"--trial=$trial"} || status=$?
    if [[ $status != 0 && ${options[mode]} == up ]] && is_listed "$name" "${blocking_jobs[@]}"; then
      judge_trials '' "$@"
      die "$status" "job $name did not succeed; the remaining services were skipped"
    elif [[ -n $trial && $status == "$waiting" ]]; then
      on_trial+=("$name")
    else
      note_status "$name" "$status"
    fi
  done
  judge_trials '' "$@"
  if [[ -n ${HERD_BOOT-} && $worst_status == "$could_not_run" ]]; then
    make_run_directory && printf '%s\n' "${booted[@]}" >"$progress"
  fi
}

# note_status SERVICE STATUS
note_status() {
  if (($2 == converged || $2 == waiting)); then
    booted+=("$1")
  fi
  worse_status "$worst_status" "$2"
  worst_status=$REPLY
}

# follows_start LATER EARLIER: tests whether a service has another one in `after_start`.
follows_start() { [[ " ${comes_after_start[$1]-} " == *" $2 "* ]]; }

# choose_trial SERVICE: returns in REPLY the value of --trial, or the empty string if the service must become healthy at
# once. `herdc deploy` follows the same rules.
choose_trial() {
  local name=$1 other
  REPLY=''
  [[ ${options[mode]} == up ]] || return 0
  for other in "${host_services[@]}"; do
    if follows_start "$name" "$other" && is_listed "$other" "${on_trial[@]}"; then
      REPLY=start
      return 0
    elif follows_start "$other" "$name"; then
      REPLY=brief
    fi
  done
}

# judge_trials NEXT OPTION...: ends the trials of the services that must be healthy before the service NEXT starts, or
# all of them if NEXT is empty.
judge_trials() {
  local next=$1 name status
  local -a remaining=()
  for name in "${on_trial[@]}"; do
    if [[ -n $next ]] && { [[ " ${comes_after[$next]-} " != *" $name "* ]] || follows_start "$next" "$name"; }; then
      remaining+=("$name")
      continue
    fi
    status=0
    run_service "$name" "${@:2}" --trial=judge || status=$?
    note_status "$name" "$status"
  done
  on_trial=("${remaining[@]}")
}

# run_service SERVICE [OPTION...]: in a release that machines/deploy.sh has delivered, this runs the script that last
# deployed the service, so that a reboot neither applies nor reverts part of a failed or partial deployment.
run_service() {
  local name=$1 script=$generated_directory/core/$1.sh links=${path_of[deployed]%/*}
  if [[ $generated_directory/../services -ef $links ]]; then
    script=$links/$name/core/$name.sh
    if [[ ! -e $script ]]; then
      print_line "$host $name: skipped, because its first deployment has not finished"
      return 0
    fi
  fi
  HERD_HOST=$host "$script" "${@:2}" >&"${report_fd:-1}"
}

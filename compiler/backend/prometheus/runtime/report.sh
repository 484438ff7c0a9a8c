# shellcheck shell=bash
# machines/GROUP/report.sh, which publishes the report of `herdc status` about this host as metrics.
import common/entries common/messages common/paths common/project common/this_host docker/containers

# The probe takes seconds of CPU time, so a report without a failure is reused by this many further runs, unless the
# host changes. The times in stdlib/prometheus/prometheus.herd allow for that.
readonly max_reuses=3

# Set by the script.
group='' # the name of the group of machines

services=()                      # "SERVICE HOST...", set by the files in core/GROUP-up.d
declare -gA comes_after_start=() # set by those files too

report_usage() {
  cat <<END
Usage: $script_name

Examine this host as \`herdc status\` does, and write the result to /run/herd-reports/$deployment/report.prom, where the
node exporter reads it. The timer that prepare.sh installs runs this script. If the last report has no failure
and no container has changed, up to $max_reuses runs repeat that report.

Environment:
  HERD_HOST  Name of this host (default: the short host name)

Exit status: 0 the report was written, whatever it says; 1 or 2 it was not.
END
}

report_main() {
  local directory scratch
  load_project
  case $* in
    '') ;;
    --help | -h) report_usage && return ;;
    *) die "$could_not_run" "unknown option $1; see --help" ;;
  esac
  use_hosts_of "$group"
  identify_host

  # Everything is in memory, so that a full disk can be reported.
  directory=${path_of[reports]}
  install -d -m 0755 -- "${directory%/*}" "$directory" "$run_root"
  scratch=$(mktemp -d -- "${path_of[report_work]/<id>/XXXXXX}")
  # shellcheck disable=SC2064 # expand the variable now, because it is local
  trap "rm -rf -- ${scratch@Q}" EXIT
  print_metrics "$scratch" >"$scratch/metrics"
  chmod 0644 -- "$scratch/metrics"
  mv -f -- "$scratch/metrics" "$directory/report.prom"
}

# print_metrics DIRECTORY: uses an empty directory for the probe.
print_metrics() {
  local scratch=$1 marker=${path_of[test_alert]}
  local results=${path_of[report_results]}
  local reuses_file=${path_of[report_reuses]} # "COUNT STATE", where STATE is from before the last probe
  local state reuses=$max_reuses previous_state=''

  state=$(print_host_state | cksum)
  if [[ -s $reuses_file ]]; then
    read -r reuses previous_state <"$reuses_file"
  fi
  if ((reuses < max_reuses)) && [[ $state == "$previous_state" ]] && has_no_failure "$results"; then
    reuses=$((reuses + 1))
  else
    print_results "$scratch" >"$scratch/results"
    mv -f -- "$scratch/results" "$results"
    reuses=0
  fi
  echo "$reuses $state" >"$reuses_file"

  cat -- "$results"
  echo "herd_report_time_seconds $EPOCHSECONDS"
  if [[ -s $marker ]]; then # see deploy/alerts.sh
    echo "herd_test{request=\"$(<"$marker")\"} 1"
  fi
}

# Prints what a deployment, a drain, a crash or the run of a job changes, and Docker's results of the health checks.
print_host_state() {
  local id field
  local -a ids=()
  echo "$generated_directory" # that of the release
  cat -- "${path_of[drained_host]}" 2>&1 || true
  if ! list_containers; then
    echo 'Docker does not respond'
    return 0
  fi

  for id in "${container_ids[@]}"; do
    if [[ ${container[$id.service_label]} != '""' ]]; then # not the tasks of a scheduler
      ids+=("$id")
    fi
  done
  inspect_containers "${ids[@]}" 2>/dev/null || true
  for id in "${ids[@]}"; do
    for field in name state started health; do
      echo "${container[$id.$field]-}"
    done
  done
}

# has_no_failure FILE: tests the output of print_results.
has_no_failure() { [[ -s $1 ]] && ! grep -qE '^herd_(healthy\{.* 0$|check_failed|report_failed)' -- "$1"; }

# print_results DIRECTORY: runs the probe, and prints its metrics.
print_results() {
  local scratch=$1 status=0
  run_probe "$scratch" >"$scratch/reports" || status=$?
  awk -v status="$status" "${runtime_files['prometheus/metrics.awk']}" "$scratch/reports"
}

# run_probe DIRECTORY: prints the reports of machines/deploy.sh for the generated directory of this script.
run_probe() {
  local scratch=$1 row name
  local -a entries=()
  source_entries "core/$group-up.d"
  for row in "${services[@]}"; do
    name=${row%% *}
    if [[ " ${row#* } " == *" $host "* ]]; then
      entries+=("service:$name=core/$name.sh --status")
    fi
  done
  if [[ -e $generated_directory/slaves/$group/provision.sh ]]; then
    entries+=("agent:$group=slaves/$group/provision.sh --status")
  fi

  ln -s -- "$generated_directory" "$scratch/tree" || return
  HERD_WORK=$scratch HERD_CALLER=herdc bash "$scratch/tree/machines/deploy.sh" "$deployment" "$identity" "$host" \
    report probe '' '' "${generated_directory##*/}" --checks "${entries[@]}"
}

# shellcheck shell=bash
# machines/GROUP/report.sh, which publishes the report of `herdc status` about this host as metrics.
import common/entries common/messages common/paths common/project common/this_host docker/containers
import host/firewall host/takeover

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
and no container has changed, up to $max_reuses runs repeat that report. Each other run first restores herdc's firewall
rules, if another program has changed them.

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
  install -d -m 0755 -- "${directory%/*}" "$directory"
  make_run_directory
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
    restore_firewall >&2 || true # the report matters more
    print_results "$scratch" >"$scratch/results"
    mv -f -- "$scratch/results" "$results"
    reuses=0
  fi
  echo "$reuses $state" >"$reuses_file"

  cat -- "$results"
  echo "herd_report_time_seconds $EPOCHSECONDS"
  print_versions
  if is_lock_active "${path_of[deployment_lock]}"; then
    echo 'herd_deploying 1'
  fi
  if [[ -s $marker ]]; then # see deploy/alerts.sh
    echo "herd_test{request=\"$(<"$marker")\"} 1"
  fi
}

# Prints a number for each deployed service, from the checksums of its script and of the configuration that all of its
# hosts share. Those are in the release that last deployed it.
print_versions() {
  local -a lists=("${path_of[deployed]%/*}"/*/SHA256SUMS)
  [[ -e ${lists[0]} ]] || return 0
  awk '
    function number(digest,    i, value) {
      for (i = 1; i <= 8; ++i) value = value * 16 + index("123456789abcdef", substr(digest, i, 1))
      return value
    }
    FNR == 1 { count = split(FILENAME, parts, "/"); service = parts[count - 1] }
    $2 == "core/" service ".sh" || $2 == "haproxy/" service ".cfg" || index($2, "core/" service "/") == 1 {
      version[service] += number($1)
    }
    END { for (service in version) printf "herd_version{service=\"%s\"} %.0f\n", service, version[service] }
  ' "${lists[@]}" || true # a deployment may have just removed one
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

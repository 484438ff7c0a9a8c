# shellcheck shell=bash
# machines/GROUP/report.sh, which publishes the report of `herdc status` about this host as metrics.
import common/entries common/messages common/paths common/project common/this_host

# Set by the script.
group='' # the name of the group of machines

services=()                      # "SERVICE HOST...", set by the files in core/GROUP-up.d
declare -gA comes_after_start=() # set by those files too

report_usage() {
  cat <<END
Usage: $script_name

Examine this host as \`herdc status\` does, and write the result to /run/herd-reports/$deployment/report.prom, where the
node exporter reads it. The timer that prepare.sh installs runs this script.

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
  local scratch=$1 status=0 marker=${path_of[test_alert]}
  run_probe "$scratch" >"$scratch/reports" || status=$?
  awk -v status="$status" "${runtime_files['prometheus/metrics.awk']}" "$scratch/reports"
  echo "herd_report_time_seconds $EPOCHSECONDS"
  if [[ -s $marker ]]; then # see deploy/alerts.sh
    echo "herd_test{request=\"$(<"$marker")\"} 1"
  fi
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

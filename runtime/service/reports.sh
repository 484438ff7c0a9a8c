# shellcheck shell=bash
# The report about a service or a job; see docs/reference/host-reports.md.
import common/report common/waiting docker/containers docker/images service/container/changes
import service/container/containers service/container/definition service/container/image service/container/settings
import service/inputs/reload service/volumes/data_guards

missing_images=() # the references of the service's images that this host lacks

# report_process ID: adds the members about the process of an inspected container.
report_process() {
  if is_running "$1"; then
    report_flag running
  fi
  report_string restart_count "${container[$1.restarts]#0}"
}

# report_uptime ID: adds for how long an inspected container has run, so that the caller need not watch it that long.
report_uptime() {
  is_running "$1" || return 0
  seconds_since "${container[$1.started]}"
  report_string uptime_seconds "$((REPLY > 0 ? REPLY : 0))" # the clock may have been set back
}

report_missing_images() {
  missing_images=()
  for_each_image note_missing_image
  if ((${#missing_images[@]} > 0)); then
    report_flag needs_image
    report_list missing_images "${missing_images[@]}"
  fi
}

# note_missing_image REFERENCE ID DIGEST ARCHITECTURE
note_missing_image() {
  if [[ -n $lacks_image && $1 == "$image" ]] || ! find_local_image "$@"; then
    missing_images+=("$1")
  fi
}

# print_service_report ACTION: prints the line, with the members that have been added so far.
print_service_report() {
  report_string action "${1/adopt/replace}"
  report_list changes "${changes[@]}"
  report_list changed_secrets "${changed_secrets[@]}"
  report_list abandons "${abandoned[@]}"
  report_list notes "${manual_steps[@]}"
  print_report service "$service"
}

# shellcheck shell=bash
# The report about a service or a job; see docs/reference/host-reports.md.
import common/report docker/containers docker/images
import service/changes service/containers service/data_guards service/image service/reload service/settings

# report_process ID: adds the members about the process of an inspected container.
report_process() {
  if is_running "$1"; then
    report_flag running
  fi
  report_string restart_count "${container[$1.restarts]#0}"
}

report_missing_images() {
  if ! for_each_image find_local_image; then
    report_flag needs_image
  fi
}

# print_service_report ACTION: prints the line, with the members that have been added so far.
print_service_report() {
  report_string action "${1/adopt/replace}"
  report_list changes "${changes[@]}"
  report_list abandons "${abandoned[@]}"
  report_list notes "${manual_steps[@]}"
  print_report service "$service"
}

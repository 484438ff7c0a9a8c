# shellcheck shell=bash
# The reports of `images/build.sh --json`.
import common/report docker/images images/options

# report_build_step RESOURCE ACTION: RESOURCE is the name of an image, or the reference of a base.
report_build_step() {
  local resource=$1 action=$2
  report_string action "$action"
  print_report build "$resource"
}

# report_build_done RESOURCE IMAGE: reports the size of an image, which is given by its engine's ID or its reference.
report_build_done() {
  local resource=$1 local_name=$2
  [[ -n $report_fd && -z $is_dry_build ]] || return 0
  if image_id_of "$local_name"; then
    report_string bytes "${image_details[$REPLY.size]-}"
  fi
  report_build_step "$resource" 'done'
}

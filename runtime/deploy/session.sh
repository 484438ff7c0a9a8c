# shellcheck shell=bash
# What all operations of machines/deploy.sh share: its arguments, and the check that the deployment may use this host.
import common/capture common/messages common/paths common/project common/report common/this_host
import host/conflicts host/ownership host/takeover

# Exit statuses in addition to those of the other scripts.
readonly locked=4  # another deployment holds the lock
readonly foreign=5 # the host belongs to another deployment

# The caller's private directory. It has tree/, with this script and other generated files, and may have secrets/. A
# caller whose tree/ is a link names the directory in HERD_WORK.
work=''

token=''          # identifies the caller's run
taking_over=''    # `yes` if the caller may take the host over
present_name=''   # the name under which the host knows this deployment; that of the other owner before a take-over
drained_marker='' # the file that exists while the host is drained

# begin_session DEPLOYMENT IDENTITY HOST TOKEN: sets the variables above, and the environment of the scripts that run.
begin_session() {
  work=${HERD_WORK:-${generated_directory%/*}}
  set_project "$1" "$2"
  set_host "${3,,}"
  token=$4
  present_name=$deployment
  drained_marker=${path_of[drained_host]}

  umask 022
  trap '' PIPE HUP # a step finishes even if the connection is lost
  export HERD_HOST=$host PATH=$PATH:/usr/sbin:/sbin
  if [[ -d $work/secrets ]]; then
    export HERD_SECRETS=$work/secrets
  fi
  if [[ -e $drained_marker ]]; then
    export HERD_DRAINED=yes
  fi
  start_reports
  begin_capture "$work"
}

allow_take_over() { taking_over=yes; }

# admit [SERVICE...]: exits unless this deployment may run the services here, after the take-over if one is allowed.
admit() {
  if [[ -z $taking_over ]] && owns "$@"; then
    return 0
  fi
  find_conflict "$@"
  [[ -n $conflict ]] || return 0
  can_take_over || refuse "$conflict; $cannot_merge"
  [[ -n $taking_over ]] || refuse "$conflict"
  if ((${#other_owners[@]} > 0)); then
    present_name=${!other_owners[*]} # there is only one
  fi
}

# admit_to_read SERVICE...: like `admit`, for reading the records of a deployment that this one may take over.
admit_to_read() {
  if ! owns "$@"; then
    allow_take_over
    admit "$@"
  fi
}

# refuse REASON: reports that the host belongs to another deployment, and exits.
refuse() {
  report_string error "$1"
  report_list changes "${other_owners[@]}"
  if [[ -n $claimable ]]; then
    report_flag claimable
  fi
  print_report host "$host"
  die "$foreign" "$1"
}

# shellcheck shell=bash
# Reporting the checks of outcomes, both those of the source and the built-in ones. A check changes nothing.
# docs/concepts/checks.md lists them.
import common/messages common/report

has_failed_check='' # `yes` once a check has failed

# report_check SERVICE NAME SUBJECT [MESSAGE]: reports a check, which has failed if there is a MESSAGE. SERVICE is empty
# for the host itself. SUBJECT, such as a path, tells the checks with the same name apart, and may be empty.
report_check() {
  local resource=$1 name=$2 subject=$3 message=${4-}
  report_string name "$name"
  report_string subject "$subject"
  if [[ -n $message ]]; then
    has_failed_check=yes
    report_flag failed
    report_string summary "$message"
    if [[ -z $report_fd ]]; then
      log "check $name failed: $message"
    fi
  fi
  print_report check "$resource"
}

# report_forecast SERVICE NAME SUBJECT MESSAGE: reports a failed check that only announces a future problem. It fails
# the status, but not a deployment.
report_forecast() {
  report_flag is_forecast
  report_check "$@"
}

# report_note SERVICE NAME SUBJECT MESSAGE: reports a finding that fails neither the status nor a deployment.
report_note() {
  local resource=$1 name=$2 subject=$3 message=$4
  report_string name "$name"
  report_string subject "$subject"
  report_string summary "$message"
  if [[ -z $report_fd ]]; then
    log "$name $subject: $message"
  fi
  print_report check "$resource"
}

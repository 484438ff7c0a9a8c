# shellcheck shell=bash
# The JSON lines that docs/reference/host-reports.md describes. Add the members of a line with report_string,
# report_list and report_flag, which leave out empty values, and then call print_report. No function starts a process.

report_fd=''      # file descriptor for the reports; empty without --json
report_members='' # the members of the next line

# Reserves the standard output for reports, and sends all other output to the standard error.
start_reports() {
  if [[ -z $report_fd ]]; then
    exec {report_fd}>&1 >&2
  fi
}

# Closes the file descriptor of the reports, in a subshell that is to print reports of its own.
stop_reports() {
  exec {report_fd}>&-
  report_fd=''
}

# json_string TEXT: returns a JSON string in REPLY. Bytes that are not valid UTF-8 (RFC 3629) become U+FFFD.
json_string() {
  local LC_ALL=C rest=${1//\\/\\\\} tail=$'[\x80-\xbf]' part
  local valid=$'[ -~]|[\xc2-\xdf]'$tail$'|(\xe0[\xa0-\xbf]|\xed[\x80-\x9f]|[\xe1-\xec\xee\xef]'"$tail)$tail"
  valid+=$'|(\xf0[\x90-\xbf]|\xf4[\x80-\x8f]|[\xf1-\xf3]'"$tail)$tail$tail"
  rest=${rest//\"/\\\"}

  REPLY=''
  while [[ $rest == *[![:print:]]* ]]; do
    if [[ $rest =~ ^($valid)+ ]]; then
      part=${BASH_REMATCH[0]}
      rest=${rest:${#part}}
    elif [[ $rest == [[:cntrl:]]* ]]; then
      printf -v part '\\u%04x' "'${rest::1}"
      rest=${rest:1}
    else
      part='\ufffd'
      rest=${rest:1}
    fi
    REPLY+=$part
  done
  REPLY=\"$REPLY$rest\"
}

# report_string NAME TEXT
report_string() {
  [[ -n $2 ]] || return 0
  json_string "$2"
  report_members+=",\"$1\":$REPLY"
}

# report_list NAME TEXT...
report_list() {
  local text list=''
  (($# > 1)) || return 0
  for text in "${@:2}"; do
    json_string "$text"
    list+=,$REPLY
  done
  report_members+=",\"$1\":[${list:1}]"
}

# report_flag NAME: adds a member with the value true.
report_flag() { report_members+=",\"$1\":true"; }

# report_needs_planner REASON: marks a change that only `herdc deploy` can make safely, and that every other caller must
# refuse. A line keeps its first reason.
report_needs_planner() {
  if [[ $report_members != *,\"needs_planner\":* ]]; then
    report_string needs_planner "$1"
  fi
}

# report_member_of OBJECT NAME: adds the member NAME of a JSON object, if it is a string. A new host has no jq.
report_member_of() {
  local object=$1 name=$2 string='"([^"\\]|\\.)*"'
  if [[ $object =~ [{,]\ *\"$name\"\ *:\ *($string) ]]; then
    report_members+=",\"$name\":${BASH_REMATCH[1]}"
  fi
}

# Returns the members that were added in REPLY, as an object, and starts the next line.
take_report() {
  REPLY="{${report_members#,}}"
  report_members=''
}

# print_report KIND RESOURCE: prints a line with the members that were added, if start_reports has run.
print_report() {
  if [[ -n $report_fd ]]; then
    json_string "$2"
    # The reader may have closed the pipe.
    printf '{"kind":"%s","resource":%s%s}\n' "$1" "$REPLY" "$report_members" >&"$report_fd" || true
  fi
  report_members=''
}

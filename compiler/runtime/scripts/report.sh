# shellcheck shell=bash
# --- Reports ---
#
# Writes the JSON lines that docs/reference/host-reports.md describes. Add the members of a line with report_string,
# report_list and report_flag, which leave out empty values, and then call print_report. No function starts a process.

report_fd=''      # file descriptor for the reports; empty without --json
report_members='' # the members of the next line
json_text=''      # the result of json_string

# Reserves the standard output for reports, and sends all other output to the standard error.
start_reports() { [[ -n $report_fd ]] || exec {report_fd}>&1 >&2; }

# json_string TEXT: sets `json_text` to a JSON string. Bytes that are not valid UTF-8 (RFC 3629) become U+FFFD.
json_string() {
  local LC_ALL=C rest=${1//\\/\\\\} tail=$'[\x80-\xbf]' part
  local valid=$'[ -~]|[\xc2-\xdf]'$tail$'|(\xe0[\xa0-\xbf]|\xed[\x80-\x9f]|[\xe1-\xec\xee\xef]'"$tail)$tail"
  valid+=$'|(\xf0[\x90-\xbf]|\xf4[\x80-\x8f]|[\xf1-\xf3]'"$tail)$tail$tail"
  rest=${rest//\"/\\\"} json_text=''
  while [[ $rest == *[![:print:]]* ]]; do
    if [[ $rest =~ ^($valid)+ ]]; then
      part=${BASH_REMATCH[0]} rest=${rest:${#part}}
    elif [[ $rest == [[:cntrl:]]* ]]; then
      printf -v part '\\u%04x' "'${rest::1}"
      rest=${rest:1}
    else
      part='\ufffd' rest=${rest:1}
    fi
    json_text+=$part
  done
  json_text=\"$json_text$rest\"
}

report_string() { # NAME TEXT
  [[ -n $2 ]] || return 0
  json_string "$2"
  report_members+=",\"$1\":$json_text"
}

report_list() { # NAME TEXT...
  local text list=''
  for text in "${@:2}"; do
    json_string "$text"
    list+=,$json_text
  done
  [[ -z $list ]] || report_members+=",\"$1\":[${list:1}]"
}

# report_flag NAME: adds a member with the value true.
# shellcheck disable=SC2317 # not every script that embeds this file has a flag
report_flag() { report_members+=",\"$1\":true"; }

# print_report KIND RESOURCE: prints a line with the members that were added, if start_reports has run.
print_report() {
  json_string "$2"
  [[ -z $report_fd ]] || printf '{"kind":"%s","resource":%s%s}\n' "$1" "$json_text" "$report_members" >&"$report_fd" ||
    true # the reader may have closed the pipe
  report_members=''
}

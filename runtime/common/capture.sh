# shellcheck shell=bash
# Capturing the output of other scripts, and removing the delivered secrets from it.
import common/lists common/report

captured_reports='' # the standard output of the last command, without the secrets
captured_log=''     # its standard error

capture_directory='' # private to this run
secret_lines=()      # the longest come first, because one may contain another

# begin_capture DIRECTORY: keeps the output in DIRECTORY, and hides the files in DIRECTORY/secrets.
begin_capture() {
  capture_directory=$1
  add_secret_lines "$capture_directory"/secrets/*
}

# add_secret_lines FILE...: makes `redact` hide each line of these files. Lines of fewer than four bytes, such as the
# braces of JSON, would match too much.
add_secret_lines() {
  local file line
  for file in "$@"; do
    [[ -f $file ]] || continue
    while IFS= read -r line || [[ -n $line ]]; do
      ((${#line} >= 4)) || continue
      secret_lines+=("$line")
    done <"$file"
  done
  sort_longest_first secret_lines
}

has_secret_lines() { ((${#secret_lines[@]} > 0)); }

# redact TEXT: returns the text without the secrets in REPLY.
redact() {
  local secret
  REPLY=$1
  for secret in "${secret_lines[@]}"; do
    REPLY=${REPLY//"$secret"/********}
  done
}

# redact_json_string STRING: like `redact`, for a quoted string. It is decoded first, so that a secret is found in any
# encoding and no escape is cut in half.
redact_json_string() {
  local text=${1:1:-1}
  printf -v text %b "${text//\\\"/\"}"
  redact "$text"
  if [[ $REPLY == "$text" ]]; then
    REPLY=$1
  else
    json_string "$REPLY"
  fi
}

# redact_report LINE: like `redact`, for a report. Only the members with free text change, because a secret may equal a
# key, an action or a name.
redact_report() {
  local rest=$1 result='' key='' string
  local next_string='^([^"]*)("([^"\\]|\\.)*")( *:)?'
  redact "$1"
  if [[ $REPLY == "$1" && (${#secret_lines[@]} == 0 || $1 != *\\*) ]]; then
    return # it has no secret, not even behind an escape
  fi

  while [[ $rest =~ $next_string ]]; do
    result+=${BASH_REMATCH[1]}
    string=${BASH_REMATCH[2]}${BASH_REMATCH[4]}
    rest=${rest:${#BASH_REMATCH[0]}}
    if [[ $string == *: ]]; then
      key=$string
    elif [[ $key =~ ^\"(changes|notes|waiting|error|drift|summary|removals)\" ]]; then
      redact_json_string "$string"
      string=$REPLY
    fi
    result+=$string
  done
  REPLY=$result$rest
}

# read_captured PREFIX: sets `captured_reports` and `captured_log` from the files PREFIX.reports and PREFIX.log. Lines
# that are not reports move to the log.
read_captured() {
  local prefix=$1 line text other_lines=''
  local -a parts
  captured_reports=''
  while IFS= read -r line; do
    if [[ $line == '{'*'}' ]]; then
      redact_report "$line"
      captured_reports+=$REPLY$'\n'
    else
      other_lines+=$line$'\n'
    fi
  done <"$prefix.reports"

  mapfile -d '' parts <"$prefix.log" # drops NUL bytes
  printf -v text %s "${parts[@]}"
  redact "$text$other_lines"
  captured_log=$REPLY
}

# Prints what was captured. The connection may have been lost.
print_captured() {
  printf %s "$captured_reports" >&"$report_fd" || true
  printf %s "$captured_log" >&2 || true
}

# without_descriptors COMMAND...: runs a command that may start a daemon, which must inherit neither the connection nor
# descriptor 9, the lock of a deployment step.
without_descriptors() { "$@" </dev/null 9>&- {report_fd}>&-; }

# keep_status COMMAND...: runs a command without `set -e`, and returns its status in REPLY. Unlike a condition, this
# lets a script that runs in a subshell use `set -e` again.
keep_status() {
  local -
  set +e
  "$@"
  REPLY=$?
}

# with_output_in PREFIX COMMAND...
with_output_in() { without_descriptors "${@:2}" >"$1.reports" 2>"$1.log"; }

# collect COMMAND...: runs a command with its output in files, so that it finishes even if the connection is lost. Sets
# `captured_reports` and `captured_log`, and returns the command's status.
collect() {
  local prefix=$capture_directory/output status
  keep_status with_output_in "$prefix" "$@"
  status=$REPLY
  read_captured "$prefix"
  return "$status"
}

# capture COMMAND...: runs a command like `collect`, and prints its reports and its log.
capture() {
  local status
  keep_status collect "$@"
  status=$REPLY
  print_captured
  return "$status"
}

# capture_with_progress COMMAND...: like `capture`, but prints the log while the command runs.
capture_with_progress() {
  local prefix=$capture_directory/output status=0
  without_descriptors "$@" 2>&1 >"$prefix.reports" | forward_log >&2 || status=$?
  : >"$prefix.log"
  read_captured "$prefix"
  print_captured
  return "$status"
}

# Copies the standard input without the secrets. Keeps reading after the connection is lost.
forward_log() {
  local line
  while IFS= read -r line || [[ -n $line ]]; do
    redact "$line"
    printf '%s\n' "$REPLY" || true
  done
}

# as_log COMMAND...: runs a command that prints no reports.
as_log() { "$@" >&2; }

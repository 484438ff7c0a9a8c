# shellcheck shell=bash
# --- Capturing the output of scripts ---

captured_reports='' captured_log=''
secret_lines=() # a failing container may have logged them; the longest come first, because one may contain another

# Lines of fewer than four bytes, such as the braces of JSON, would match too much.
read_secrets() {
  local file line
  local -a by_length=() lines
  for file in "$work"/secrets/*; do
    [[ -f $file ]] || continue
    while IFS= read -r line || [[ -n $line ]]; do
      ((${#line} < 4)) || by_length[${#line}]+=$line$'\n'
    done <"$file"
  done
  for line in "${by_length[@]}"; do
    mapfile -t lines <<<"${line%$'\n'}"
    secret_lines=("${lines[@]}" "${secret_lines[@]}")
  done
}

redacted=''
redact() { # TEXT
  local secret
  redacted=$1
  for secret in "${secret_lines[@]}"; do redacted=${redacted//"$secret"/********}; done
}

# redact_report LINE: sets `redacted`. Only the members with free text change, because a secret may equal a key, an
# action or a name. Strings are decoded first, so that a secret is found in any encoding and no escape is cut in half.
redact_report() {
  local rest=$1 result='' key='' string text next='^([^"]*)("([^"\\]|\\.)*")( *:)?'
  redact "$1"
  [[ $redacted != "$1" || (${#secret_lines[@]} != 0 && $1 == *\\*) ]] || return 0
  while [[ $rest =~ $next ]]; do
    result+=${BASH_REMATCH[1]} string=${BASH_REMATCH[2]}${BASH_REMATCH[4]} rest=${rest:${#BASH_REMATCH[0]}}
    if [[ $string == *: ]]; then
      key=$string
    elif [[ $key =~ ^\"(changes|notes|waiting|error|drift|summary|removals)\" ]]; then
      text=${string:1:-1}
      printf -v text %b "${text//\\\"/\"}"
      redact "$text"
      if [[ $redacted != "$text" ]]; then json_string "$redacted" && string=$json_text; fi
    fi
    result+=$string
  done
  redacted=$result$rest
}

forwards_log='' # if set, `collect` prints the log while the command runs

# Keeps reading after the connection is lost.
forward_log() {
  local line
  while IFS= read -r line; do
    redact "$line"
    printf '%s\n' "$redacted" || true
  done
}

# collect COMMAND...: runs a command with its output in files, so that it finishes even if the connection is lost. Sets
# `captured_reports` and `captured_log` to its standard output and error, without the secrets.
collect() {
  local status=0 line
  local -a parts
  if [[ -n $forwards_log ]]; then
    "$@" 2>&1 >"$work/reports" </dev/null 9>&- {report_fd}>&- | forward_log >&2 || status=$?
    : >"$work/log"
  else
    "$@" >"$work/reports" 2>"$work/log" </dev/null 9>&- {report_fd}>&- || status=$?
  fi
  captured_reports=''
  while IFS= read -r line; do
    if [[ $line == '{'*'}' ]]; then
      redact_report "$line"
      captured_reports+=$redacted$'\n'
    else
      printf '%s\n' "$line" >>"$work/log"
    fi
  done <"$work/reports"
  mapfile -d '' parts <"$work/log" # drops NUL bytes
  printf -v line %s "${parts[@]}"
  redact "$line"
  captured_log=$redacted
  return "$status"
}

# capture COMMAND...: runs a command like `collect`, and prints its reports and its log.
capture() {
  local status=0
  collect "$@" || status=$?
  printf %s "$captured_reports" >&"$report_fd" || true
  printf %s "$captured_log" >&2 || true
  return "$status"
}

as_log() { "$@" >&2; } # COMMAND...

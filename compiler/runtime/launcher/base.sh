# shellcheck shell=bash
# --- Logging, JSON files and retries ---

export LC_ALL=C
unset CDPATH # otherwise `cd` may print a path or choose another directory

readonly failed=1 could_not_run=2 waiting=3
directory=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")" && pwd)
work=''          # temporary directory
retry_seconds=60 # timeout for a scheduler that is unreachable or electing a leader
reason=''        # why the last request failed

# print_lines PREFIX: copies the lines that are not empty, with non-printable characters replaced by `?`.
print_lines() {
  local line
  while IFS= read -r line; do
    [[ -z $line ]] || printf '%s\n' "$1${line//[![:print:]]/?}"
  done
}

log() { print_lines '' <<<"$id: $*"; }
log_error() { print_lines "${0##*/}: " <<<"$*" >&2; }

# record_error MESSAGE...: prints an error. The file carries the message out of subshells, for the report.
record_error() {
  log_error "$@"
  [[ -z $work ]] || printf '%s\n' "$*" >>"$work/error"
}

# die STATUS MESSAGE...
die() {
  record_error "${@:2}"
  exit "$1"
}

# pause WHAT: sleeps for a second, or exits if the deadline has passed.
pause() {
  ((SECONDS < deadline)) || die "$waiting" "timed out after $wait_seconds seconds: $*"
  sleep 1
}

# The jq functions of all queries. Engines append their own.
definitions='
def parse_record: [strings | fromjson? | objects][0] // {};
def record_variables: {owner, recorded_digest: .digest, recorded_count: .instances};
# Tests whether a time, in seconds or as a UTC date, is in the minute for which a crash counts against an app.
def is_recent: if type == "string" then .[:19] + "Z" | fromdate else . // 0 end | now - . | fabs < 60;
'

# query FILE [OPTION]... FILTER: runs jq on $work/FILE.
query() { TZ=UTC jq -r "${@:2:$#-2}" "$definitions ${*: -1}" "$work/$1"; }

# holds FILE [OPTION]... CONDITION: tests a jq condition on $work/FILE.
holds() { query "$1" -e "${@:2}" >/dev/null; }

# edit FILE [OPTION]... FILTER: replaces $work/FILE with the result of jq.
edit() {
  query "$@" >"$work/edited" || die "$failed" "cannot process the state of $id"
  mv -- "$work/edited" "$work/$1"
}

# load FILE [OPTION]... FILTER: sets a variable for each member of the object that FILTER constructs. Null becomes ''.
load() {
  local assignments
  assignments=$(query "${@:1:$#-1}" "${*: -1}"' | to_entries[] | "\(.key)=\(.value | if . == null then "" else tostring end | @sh)"') ||
    die "$failed" "cannot process the state of $id"
  eval "$assignments"
}

# digest_of FILE FILTER: prints a digest of the result. Adding 0 makes all versions of jq print a number alike.
digest_of() {
  query "$1" -cS "$2"' | walk(if type == "number" then . + 0 else . end)' |
    if command -v sha256sum >/dev/null; then sha256sum; else shasum -a 256; fi | cut -c 1-32
}

# Sets `secret_file` to the file of a secret of the current app or job.
find_secret() { # NAME
  secret_file=${secret_files[$1]:-${HERD_SECRETS:+$HERD_SECRETS/$1}}
  [[ -f $secret_file && -r $secret_file ]] ||
    die "$could_not_run" "cannot read the secret $1 of $id from ${secret_file:-\$HERD_SECRETS/$1}"
}

# Prints a secret, or the result of one of the `secret_templates`.
print_secret() { # NAME
  local secret_file
  if [[ -z ${secret_templates[$1]-} ]]; then
    find_secret "$1"
    cat -- "$secret_file"
  else
    assemble "${secret_templates[$1]}" find_secret || die "$could_not_run" "a secret in a string of $id contains a NUL byte"
    printf %s "$assembled"
  fi
}

await_leader() {
  local since=$SECONDS logged=''
  until ping_server; do
    ((SECONDS - since < retry_seconds)) || die "$could_not_run" "$server is unreachable at ${addresses[*]} ($reason)"
    [[ -n $logged ]] || log_error "$server is unreachable ($reason); retrying for $retry_seconds seconds"
    logged=yes
    sleep 1
  done
}

# retry CHECK COMMAND...: runs a request through a leader change. A request that failed may still have taken effect, so it
# is repeated only if the command CHECK fails; pass `false` for an idempotent request. Schedulers report an election like
# other errors, so an error is final only if it recurs while there is a leader. Then this fails and leaves `reason` set.
retry() {
  local delay
  for delay in 0 1 2; do
    if "${@:2}"; then return 0; fi
    sleep "$delay"
    await_leader
    if "$1"; then return 0; fi
  done
  "${@:2}"
}

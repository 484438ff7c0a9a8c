# shellcheck shell=bash
# Queries of the JSON files in the temporary directory.
#
# A FILTER is a jq program, or the path of one in the runtime, such as marathon/health.jq. It can use the functions of
# common.jq, and of the files that the engine has passed to add_definitions.
import common/messages common/untrusted launcher/current launcher/process

definitions='' # the jq functions of all queries

# read_filter FILTER: returns the text of the program in REPLY.
read_filter() {
  REPLY=$1
  if [[ $1 =~ ^[a-z_]+/[a-z_]+[.]jq$ ]]; then
    REPLY=${runtime_files[$1]}$'\n'
  fi
}

# add_definitions PATH...
add_definitions() {
  local path
  for path in "$@"; do
    read_filter "$path"
    definitions+=$REPLY
  done
}

add_definitions launcher/common.jq

# query FILE [OPTION]... FILTER: runs jq on $work/FILE.
query() {
  read_filter "${*: -1}"
  TZ=UTC jq -r "${@:2:$#-2}" "$definitions $REPLY" "$work/$1"
}

# query_names FILE [OPTION]... FILTER: like `query`, for IDs and names that become arguments, paths or parts of URLs.
# Leaves out any other line.
query_names() { query "$@" | accept_lines '[A-Za-z0-9][A-Za-z0-9_.:@/-]*'; }

# holds FILE [OPTION]... FILTER: tests a condition on $work/FILE.
holds() { query "$1" -e "${@:2}" >/dev/null; }

# edit FILE [OPTION]... FILTER: replaces $work/FILE with the result of jq.
edit() {
  query "$@" >"$work/edited" || abort "$failed" "cannot process the state of $id"
  mv -- "$work/edited" "$work/$1" || abort_unwritable
}

# digest_of FILE PROGRAM: prints a digest of the result. Adding 0 makes all versions of jq print a number alike.
digest_of() {
  query "$1" -cS "$2"' | walk(if type == "number" then . + 0 else . end)' |
    if command -v sha256sum >/dev/null; then sha256sum; else shasum -a 256; fi | cut -c 1-32
}

# true_or_false BOOLEAN: prints a Boolean as other programs spell it.
true_or_false() {
  if [[ -n $1 ]]; then echo true; else echo false; fi
}

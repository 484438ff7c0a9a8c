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

# define_filter SIGNATURE PATH: makes the program in a file available as a function.
define_filter() {
  read_filter "$2"
  definitions+="def $1: $REPLY;"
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

# print_canonical FILE PROGRAM: prints each result on one line. Adding 0 makes all versions of jq print a number alike.
# That is slow, and before 1.7, which keeps the spelling of a literal, it changes only -0.
print_canonical() {
  query "$1" -cS "$2"' | if (1.0 | tojson) == "1" and (tojson | test("-0[,}\\]]") | not) then .
    else walk(if type == "number" then . + 0 else . end) end'
}

# print_digests PATH...: prints a digest of each file.
print_digests() {
  if command -v sha256sum >/dev/null; then sha256sum "$@"; else shasum -a 256 "$@"; fi | cut -c 1-32
}

# digest_of FILE PROGRAM: prints a digest of the result.
digest_of() { print_canonical "$@" | print_digests -; }

# digests_of FILE PROGRAM: prints a digest of each result. It can be called once for each temporary directory.
digests_of() (
  mkdir -- "$work/results" && cd -- "$work/results" || exit
  print_canonical "$@" | split -l 1 -a 4 && print_digests ./*
)

# true_or_false BOOLEAN: prints a Boolean as other programs spell it.
true_or_false() {
  if [[ -n $1 ]]; then echo true; else echo false; fi
}

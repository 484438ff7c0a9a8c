# shellcheck shell=bash
# shellcheck disable=SC2016,SC2034,SC2154 # the harness and the tests share these variables
# Helpers for the tests of machines/deploy.sh. Load this file after the harness.

WORK=$world/work # the caller's private directory
GENERATED=$WORK/tree
STATE=$HERD_ROOT/var/lib/herd
OWNER=$STATE/owners/shop
RELEASES=$STATE/releases/shop
LOCK=$HERD_ROOT/run/herd/shop.deployment
TABLE=$STATE/config/lb/lb.routes # the route table of the proxy `lb`
COMPILED_TABLE=$repository/tests/golden/haproxy/route-table/expected/shop/haproxy/lb.routes

# A host that belongs to `shop`, whose lock the caller holds.
new_locked_host() {
  local -
  set +T # bats would trace each command of the harness, which triples the time
  new_host
  mkdir -p "$GENERATED/machines" "${LOCK%/*}" "$OWNER/services"
  write_file "$GENERATED/machines/deploy.sh" 'set -euo pipefail' 'source "${BASH_SOURCE[0]%/*}/../runtime/import.sh"' \
    'import deploy/main' 'deploy_main "$@"'
  write_file "$OWNER/history" 'shop ops1 shop::ID'
  write_file "$LOCK" 'mine {}' shop::ID
}

# deploy OPERATION [ARG...]
deploy() {
  local -
  set +T
  run_script machines/deploy.sh shop shop::ID ops1 mine "$@"
}

# assert_report KIND RESOURCE [MEMBERS]: the last run has printed exactly this line.
assert_report() {
  local line="{\"kind\":\"$1\",\"resource\":\"$2\"${3:+,$3}}"
  [[ $'\n'$stdout$'\n' == *$'\n'"$line"$'\n'* ]] || fail "expected the report $line"
}

# assert_report_has KIND RESOURCE TEXT: the last run has printed such a line that contains TEXT.
assert_report_has() {
  local line
  while IFS= read -r line; do
    [[ $line != "{\"kind\":\"$1\",\"resource\":\"$2\""*"$3"* ]] || return 0
  done <<<"$stdout"
  fail "expected a report of $1 $2 with $3"
}

# assert_link PATH TARGET
assert_link() { [[ -L $1 && $1 -ef $2 ]] || fail "expected $1 to link to $2"; }

# Starts the fake of the proxy `lb`.
use_fake_haproxy() {
  echo "source ${repository@Q}/tests/fakes/haproxy_api.sh" >>"$FAKE/stubs"
  echo 'ha[state]=running' >"$FAKE/haproxy"
  write_file "$HERD_ROOT/proc/77/cgroup" 0::/docker/lb-id
}

# write_table FILE ROUTE[=NAME]...: writes a route table with the rows that herdc has compiled for some routes of
# tests/golden/haproxy/route-table. ROUTE is a label without `.test`, and NAME replaces it; the default is `web`.
write_table() {
  local file=$1 entry route name row
  local -a rows=()
  for entry in "${@:2}"; do
    route=${entry%=*}.test
    name=web
    if [[ $entry == *=* ]]; then
      name=${entry#*=}
    fi
    while read -r row; do
      if [[ $row =~ ^[a-z]+\ "$route"[\ /] ]]; then
        rows+=("${row//"$route"/$name}")
      fi
    done <"$COMPILED_TABLE"
  done
  ((${#rows[@]} > 0)) || fail "no such route: ${*:2}"
  write_file "$file" "${rows[@]}"
}

# set_haproxy KEY=VALUE...: changes the state of the fake.
set_haproxy() {
  local setting
  for setting in "$@"; do
    printf 'ha[%q]=%q\n' "${setting%%=*}" "${setting#*=}"
  done >>"$FAKE/haproxy"
}

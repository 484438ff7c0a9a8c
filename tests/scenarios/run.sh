#!/usr/bin/env bash
# One of the days that will come, on three machines made for it:  run.sh NAME  (a file of cases/)
# tests/README.md says how days are written.
set -euo pipefail
scenarios=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=tests/integration/lib.sh
source "$scenarios/../integration/lib.sh"
# shellcheck source=tests/integration/engine/lib.sh
source "$here/engine/lib.sh"
# shellcheck source=tests/scenarios/fixtures.sh
source "$scenarios/fixtures.sh"
# shellcheck source=tests/scenarios/machines.sh
source "$scenarios/machines.sh"
# shellcheck source=tests/scenarios/lib.sh
source "$scenarios/lib.sh"

# keep_logs WORK: called when the day did not pass, before everything of it is removed.
keep_logs() {
  local logs=$root/build/scenarios/$day
  rm -rf "$logs"
  mkdir -p "$logs"
  (cd "$1" && find . -xdev -type f -size -20M \( -name '*.log' -o -name said -o -path './witness/*' -o -path './cluster/*' \) \
    -exec cp --parents {} "$logs" \;)
  printf 'logs: %s\n' "$logs"
}

day=$1
need_herdc
need "$docker" dockerd docker-registry skopeo debootstrap python3 ip iptables
contained "$@"

source=$WORK/cluster
tree=$source/generated/e2e
disks=$WORK/disks

play() {
  mkdir "$source"
  local own=$scenarios/cases/${day%%-*}.herd # what several days of one number start from
  if [[ ! -e $own ]]; then own=$scenarios/cluster.herd; fi
  cp "$own" "$source/cluster.herd"
  ground
  start_switch
  for host in "${machines[@]}"; do new_machine "$host"; done
  # shellcheck source=/dev/null
  source "$scenarios/cases/$run.sh"
}

# What stands in this machine's own /etc, which no day may change.
own_etc() { find /etc -xdev -type f -print0 | sort -z | xargs -0 sha256sum; }
etc_before=$(own_etc)

# In a shell of its own: `set -e` holds there, and with HERDC_WITHOUT_GUARD=1 it can be said how the day ended.
play 2> >(tee "$WORK/day.log" >&2) &
status=0
wait $! || status=$?
same "this machine's own /etc" "$etc_before" "$(own_etc)"
if [[ -n ${HERDC_WITHOUT_GUARD-} ]]; then
  ((status)) || fail "the day passes without its guard"
  measured "without its guard: $(grep -m 1 ^FAIL "$WORK/day.log")"
elif ((status)); then
  exit "$status"
fi
say "fine"

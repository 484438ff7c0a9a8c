#!/usr/bin/env bash
# Usage: run.sh NAME|PATH [SECTION…]
# Runs the scenario cases/NAME.sh, or the one in PATH, on three new virtual hosts. By default, all of its sections run.
# Unless NAME starts with `deploy-`, its source is examples/NAME, cases/NAME.herd or cluster.herd, whichever exists.
# With CI=true, it also fails if the real host's /etc changes.
# See tests/README.md for how to write one.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../harness/sandbox.sh"
# shellcheck source=tests/harness/dockerd.sh
source "$harness/dockerd.sh"
# shellcheck source=tests/harness/images.sh
source "$harness/images.sh"
# shellcheck source=tests/harness/hosts.sh
source "$harness/hosts.sh"
# shellcheck source=tests/harness/scenario.sh
source "$harness/scenario.sh"

# keep_logs WORK: saves the logs of a failed scenario before its work directory is removed.
keep_logs() {
  local logs=$root/build/scenarios/$scenario
  rm -rf "$logs"
  mkdir -p "$logs"
  (cd "$1" &&
    find . -xdev -type f -size -20M \( -name '*.log' -o -name output -o -path './monitor/*' -o -path './cluster/*' \) \
      -exec cp --parents {} "$logs" \;)
  printf 'logs: %s\n' "$logs"
}

scenario=$(basename "$1" .sh)
case_file=$scenarios/cases/$1.sh
if [[ $1 == */* ]]; then case_file=$1; fi
selected_sections=("${@:2}")
for section in "${selected_sections[@]}"; do
  [[ -e ${case_file%.sh}/$section.sh ]] || fail "$scenario has no section $section"
done
require_herdc
require "$docker" dockerd docker-registry skopeo debootstrap python3 ip iptables
isolate "$@"

source=$WORK/cluster
tree=$source/generated/e2e
disks=$WORK/disks

# Copies the example that the scenario is named after, and moves its cluster to the virtual hosts.
copy_example() {
  tar -C "$root/examples/$scenario" --exclude=./generated -c . | tar -C "$source" -x
  sed -Ei 's/^cluster [a-z-]+/cluster e2e/
    s/"node11", "node12"/"ops100", "ops110"/
    /^machines /s/hosts = "[^"]*", address = "[0-9.]*/hosts = "ops[100..120 step 10]", address = "'"$network./" \
    "$source/cluster.herd"
}

set_up() {
  mkdir "$source"
  local own=$scenarios/cases/$scenario.herd
  if [[ ! -e $own ]]; then own=$scenarios/cluster.herd; fi
  cp "$own" "$source/cluster.herd"
  if [[ -d $root/examples/$scenario ]]; then copy_example; fi
  prepare_fixtures
  start_switch
  for host in "${machines[@]}"; do new_machine "$host"; done
}

run_scenario() {
  scenario_pid=$BASHPID                # for `abort`
  if [[ $scenario == deploy-* ]]; then # these create their own hosts
    # shellcheck source=tests/harness/deploy.sh
    source "$harness/deploy.sh"
  else
    set_up
  fi
  # shellcheck source=/dev/null
  source "$case_file"
}

# Prints checksums of the real host's /etc, which no scenario may change. Outside CI it prints nothing, because the user
# may install a package or edit a file while a scenario runs.
own_etc() {
  [[ ${CI-} == true ]] || return 0
  find /etc -xdev -type f -print0 | sort -z | xargs -0 sha256sum
}
etc_before=$(own_etc)

# Run in a subshell, so that `set -e` applies.
run_scenario 2> >(tee "$WORK/scenario.log" >&2) &
status=0
wait $! || status=$?
thaw_containers "$WORK"
if [[ -e $WORK/section ]]; then
  printf 'FAIL: in section %s of %s\n' "$(<"$WORK/section")" "$scenario" >&2
fi
assert_equal "the real host's /etc" "$etc_before" "$(own_etc)"
((status == 0)) || exit "$status"
log passed

#!/usr/bin/env bash
# Fault injection for the service scripts: power failures, full disks, Docker restarts and concurrent runs. Uses the
# real Docker client on a virtual host, with a fake engine (tests/fakes/docker_engine.py).
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require "$docker" python3 ip jq setsid
isolate "$@"

# variant NAME SED: builds an edited copy of the source.
variant() {
  cp -r "$integration/services/faults" "$WORK/$1"
  cp "$root/examples/factual/herd.lock" "$WORK/$1/"
  sed -i "$2" "$WORK/$1/cluster.herd" "$WORK/$1/conf/.web.conf"
  "$HERDC" build "$WORK/$1/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$(cat "$WORK/build.out")"
}

long='' # exceeds the size limit of a label
for number in {100..449}; do long+=", BIG$number = \"$(printf '%0300d' 0)\""; done

variant old ''
variant new 's/LEVEL = "old"/LEVEL = "new"/; s/workers=2/workers=3/'
variant long-old "s/LEVEL = \"old\"/&$long/"
variant long-new "s/LEVEL = \"old\"/LEVEL = \"new\"$long/"

# A variant whose herd.lock records a pushed image.
variant recorded ''
tree=$WORK/recorded/generated/faults
jq --arg digest "sha256:$(printf '%064d' 8)" --arg id "sha256:$(printf '%064d' 7)" \
  --arg reference "$(script_image "$tree/core/web.sh")" '.images.faults.tool = {$digest, $id, $reference}' \
  "$WORK/recorded/herd.lock" >"$WORK/herd.lock"
mv "$WORK/herd.lock" "$WORK/recorded/"
"$HERDC" build "$WORK/recorded/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$(cat "$WORK/build.out")"

# Arguments select test cases by function name. The cases are split between two virtual hosts.
cases=("$@")
if (($# == 0)); then
  mapfile -t cases < <(sed -n 's/^\(test_[a-z_]*\)() {$/\1/p' "$integration/services/faults/machine.sh")
fi
machines=()
for half in 0 1; do
  names=()
  for ((i = half; i < ${#cases[@]}; i += 2)); do names+=("${cases[i]}"); done
  "$harness/virtual_host.sh" --name ops1 --address 10.81.0.1/24 --work "$WORK" -- \
    "$integration/services/faults/machine.sh" "$WORK" "${names[@]}" &
  machines+=($!)
done
for machine in "${machines[@]}"; do wait "$machine"; done

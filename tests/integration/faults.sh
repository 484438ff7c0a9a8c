#!/usr/bin/env bash
# What goes wrong at night, when nobody looks: power cuts, full disks, a docker that restarts, two runs at once. Real
# scripts and the real docker client, on a machine of their own, with a stand-in for the engine (docker_engine.py).
set -euo pipefail
# shellcheck source=tests/integration/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

need_herdc
need "$docker" python3 ip setsid
contained "$@"

# variant NAME SED: the tree of a source that was edited.
variant() {
  cp -r "$here/faults" "$WORK/$1"
  cp "$root/examples/factual/herd.lock" "$WORK/$1/"
  sed -i "$2" "$WORK/$1/cluster.herd" "$WORK/$1/conf/.web.conf"
  "$HERDC" build "$WORK/$1/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$(cat "$WORK/build.out")"
}

long='' # more than a label may have
for number in {100..449}; do long+=", BIG$number = \"$(printf '%0300d' 0)\""; done

variant old ''
variant new 's/LEVEL = "old"/LEVEL = "new"/; s/workers=2/workers=3/'
variant long-old "s/LEVEL = \"old\"/&$long/"
variant long-new "s/LEVEL = \"old\"/LEVEL = \"new\"$long/"

# The same after `herdc lock --built`, as if images/build.sh had pushed an image.
variant recorded ''
tree=$WORK/recorded/generated/nights
cat >"$tree/images/built.json" <<BUILT
{ "images": { "tool": {
  "digest": "sha256:$(printf '%064d' 8)", "id": "sha256:$(printf '%064d' 7)", "reference": "$(sed -n 's/^image=//p' "$tree/core/web.sh")"
} }, "version": 1 }
BUILT
"$HERDC" lock --built "$WORK/recorded/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$(cat "$WORK/build.out")"
"$HERDC" build "$WORK/recorded/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$(cat "$WORK/build.out")"

# faults.sh NIGHT… plays only those. Half of them on each of two machines.
nights=("$@")
(($#)) || mapfile -t nights < <(sed -n 's/^\(night_[a-z_]*\)() {$/\1/p' "$here/faults/machine.sh")
machines=()
for half in 0 1; do
  names=()
  for ((i = half; i < ${#nights[@]}; i += 2)); do names+=("${nights[i]}"); done
  "$here/machine.sh" --name ops1 --address 10.81.0.1/24 --work "$WORK" -- "$here/faults/machine.sh" "$WORK" "${names[@]}" &
  machines+=($!)
done
for machine in "${machines[@]}"; do wait "$machine"; done

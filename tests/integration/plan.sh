#!/usr/bin/env bash
# `herdc plan`, --plan of the generated scripts on each of three hosts, and what the real docker client then sends to an
# engine that records: the same for each of 30 edits (plan.py).
set -euo pipefail
# shellcheck source=tests/integration/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

need_herdc
need "$docker" python3 ip
contained "$@"

"$here/plan.py" make "$WORK"
last=$(find "$WORK" -maxdepth 1 -name '[0-9]*' | wc -l)
machines=()
for number in 1 2 3; do
  host=ops$number
  mkdir "$WORK/$host"
  # Ungated: this engine runs no program, so there is nobody to ask.
  commands=("$WORK/0/generated/demo/core/ops-up.sh --ungated")
  for ((edit = 1; edit < last; ++edit)); do
    up=$WORK/$edit/generated/demo/core/ops-up.sh
    commands+=("$up --plan" "$up --ungated --prune")
  done
  "$here/machine.sh" --name "$host" --address "10.80.0.$number/24" --work "$WORK" -- \
    "$here/record.sh" "$WORK/$host" "${commands[@]}" &
  machines+=($!)
done
for machine in "${machines[@]}"; do wait "$machine"; done
"$here/plan.py" judge "$WORK" ops1 ops2 ops3

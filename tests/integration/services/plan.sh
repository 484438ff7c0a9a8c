#!/usr/bin/env bash
# For each of 30 edits (plan.py), three things must agree: `herdc plan`, --dry-run of the generated scripts on three
# hosts, and the requests that the real Docker client sends to a fake engine.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require "$docker" python3 ip
isolate "$@"

"$integration/services/plan.py" make "$WORK"
last=$(find "$WORK" -maxdepth 1 -name '[0-9]*' | wc -l)
machines=()
for number in 1 2 3; do
  host=ops$number
  mkdir "$WORK/$host"
  # Bypass the gate, because the fake engine cannot run it.
  commands=("$WORK/0/generated/demo/core/ops-up.sh --skip-gate=keeper")
  for ((edit = 1; edit < last; ++edit)); do
    up=$WORK/$edit/generated/demo/core/ops-up.sh
    commands+=("$up "{--dry-run,'--skip-gate=keeper --prune'}" --allow-data-change=pages")
  done
  "$harness/virtual_host.sh" --name "$host" --address "10.80.0.$number/24" --work "$WORK" -- \
    "$integration/services/record.sh" "$WORK/$host" "${commands[@]}" &
  machines+=($!)
done
for machine in "${machines[@]}"; do wait "$machine"; done
"$integration/services/plan.py" judge "$WORK" ops1 ops2 ops3

#!/usr/bin/env bash
# Graphviz accepts the output of `herdc graph` and `herdc lineage` without warnings, and draws hostile names verbatim.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require dot python3
work_directory
export HERDC
for herd in "$root"/examples/*/cluster.herd; do
  flags=$(sed -n '1s/^# herdc //p' "$herd")
  read -ra words <<<"$flags"
  "$HERDC" graph --quiet --all "${words[@]}" -o "$WORK/example.dot" "$herd" 2>"$WORK/said" ||
    fail "$herd: $(cat "$WORK/said")"
  "$HERDC" lineage --quiet "${words[@]}" --format dot "$herd" >>"$WORK/example.dot" 2>"$WORK/said" ||
    fail "$herd: $(cat "$WORK/said")"
  dot -Tsvg -o "$WORK/example.svg" "$WORK/example.dot" 2>"$WORK/said" || fail "dot rejects $herd: $(cat "$WORK/said")"
  [[ ! -s $WORK/said ]] || fail "dot warns about $herd: $(cat "$WORK/said")"
done
"$integration/commands/graph.py" "$WORK"

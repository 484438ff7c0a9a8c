#!/usr/bin/env bash
# What `herdc graph` writes for graphviz: accepted without a word, and each name drawn as it is, however hostile.
set -euo pipefail
# shellcheck source=tests/integration/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

need_herdc
need dot python3
work_directory
export HERDC
for herd in "$root"/examples/*/cluster.herd; do
  flags=$(sed -n '1s/^# herdc //p' "$herd")
  read -ra words <<<"$flags"
  "$HERDC" graph --quiet --all "${words[@]}" -o "$WORK/example.dot" "$herd" 2>"$WORK/said" || fail "$herd: $(cat "$WORK/said")"
  dot -Tsvg -o "$WORK/example.svg" "$WORK/example.dot" 2>"$WORK/said" || fail "dot refuses $herd: $(cat "$WORK/said")"
  [[ ! -s $WORK/said ]] || fail "dot has something to say about $herd: $(cat "$WORK/said")"
done
"$here/graph.py" "$WORK"

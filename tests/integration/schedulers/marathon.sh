#!/usr/bin/env bash
# Validates every generated Marathon app against a schema derived from the table of Marathon's fields, compares every
# value with the model, and passes the hostile strings in marathon_hostile.tsv through every string field.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require jq python3
/usr/bin/python3 -c 'import jsonschema' 2>/dev/null ||
  skip "python3-jsonschema is not installed (tests/packages.sh integration)"
work_directory
export HERDC
status=0
cd "$root"
build_projects "$WORK" examples/*/
mapfile -t documents \
  < <(find "$WORK/examples" tests/golden/*/*/expected -regex '.*/marathon/[^/]*\.json' | LC_ALL=C sort)
((${#documents[@]})) || fail "no app was found"
for document in "${documents[@]}"; do
  # herdc must format JSON like jq: two spaces, sorted keys and a final newline.
  jq -S . "$document" | cmp -s - "$document" || {
    printf '%s is not in normal form\n' "$document"
    status=1
  }
done
"$integration/schedulers/marathon.py" schema "${documents[@]}" || status=1
for project in tests/golden/marathon/wild tests/golden/marathon/options tests/golden/stdlib/chronos \
  tests/golden/marathon/several; do
  "$HERDC" check --print=model "$project/cluster.herd" >"$WORK/model"
  "$integration/schedulers/marathon.py" model "$WORK/model" "$project"/expected/*/marathon/*.json || status=1
  "$HERDC" check --print=artifacts "$project/cluster.herd" >"$WORK/artifacts"
  "$integration/schedulers/marathon.py" lines "$WORK/artifacts" "$project"/expected/*/marathon/*.json || status=1
done
"$integration/schedulers/marathon.py" hostile "$integration/schedulers/marathon_hostile.tsv" "$WORK" \
  "$root/tests/golden/marathon/wild/herd.lock" || status=1
exit "$status"

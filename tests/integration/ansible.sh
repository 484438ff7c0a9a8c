#!/usr/bin/env bash
# Checks the playbooks of the examples with ansible-lint, and that Ansible reads their inventories without a warning.
set -euo pipefail
# shellcheck source=tests/integration/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

require_herdc
require ansible-lint ansible-inventory jq
work_directory
cd "$root"
build_projects "$WORK" examples/*/
export HOME=$WORK # Ansible writes its caches there

mapfile -t playbooks < <(find "$WORK/examples" -path '*/ansible/site.yml')
((${#playbooks[@]})) || fail "no playbook was generated"
for playbook in "${playbooks[@]}"; do
  cd "${playbook%/*}"
  log "${PWD#"$WORK"/}"
  ansible-lint --offline --strict --profile production </dev/null >"$WORK/lint.log" 2>&1 || fail "$(<"$WORK/lint.log")"
  ansible-inventory --list </dev/null >"$WORK/inventory.json" 2>"$WORK/warnings" || fail "$(<"$WORK/warnings")"
  [[ ! -s $WORK/warnings ]] || fail "$(<"$WORK/warnings")"
  jq --exit-status '._meta.hostvars | length > 0' "$WORK/inventory.json" >/dev/null || fail "the inventory has no hosts"
done

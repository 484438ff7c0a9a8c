#!/usr/bin/env bash
# Checks the playbooks of the examples with ansible-lint, that Ansible reads their inventories without a warning, and
# how it shares SSH connections.
set -euo pipefail
# shellcheck source=tests/integration/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

require_herdc
require ansible ansible-lint ansible-inventory jq
work_directory
cd "$root"
build_projects "$WORK" examples/*/
export HOME=$WORK # Ansible writes its caches there

mapfile -t playbooks < <(find "$WORK/examples" -path '*/ansible/site.yml')
((${#playbooks[@]})) || fail "no playbook was generated"
for playbook in "${playbooks[@]}"; do
  cd "${playbook%/*}"
  log "${PWD#"$WORK"/}"
  if [[ $playbook == "${playbooks[0]}" ]]; then # the role is the same for every cluster
    ansible-lint --offline --strict --profile production </dev/null >"$WORK/lint.log" 2>&1 ||
      fail "$(<"$WORK/lint.log")"
  fi
  ansible-inventory --list </dev/null >"$WORK/inventory.json" 2>"$WORK/warnings" || fail "$(<"$WORK/warnings")"
  [[ ! -s $WORK/warnings ]] || fail "$(<"$WORK/warnings")"
  jq --exit-status '._meta.hostvars | length > 0' "$WORK/inventory.json" >/dev/null || fail "the inventory has no hosts"
done

log "one address behind two jump hosts has two SSH connections"
mkdir "$WORK/jump" && cd "$WORK/jump"
cat >cluster.herd <<'END'
cluster sites { domain = "example.com" }
machines east { hosts = "east1", address = "10.1.0.1", ssh { host = "10.0.0.1", jump_host = "east.example.com" } }
machines west { hosts = "west1", address = "10.2.0.1", ssh { host = "10.0.0.1", jump_host = "west.example.com" } }
END
"$HERDC" build --quiet
ANSIBLE_SSH_EXECUTABLE=/bin/echo ansible all --inventory generated/sites/ansible/inventory.yml -m raw \
  -a true </dev/null >calls 2>&1
[[ $(grep -o 'ControlPath=[^ ]*' calls | sort -u | wc -l) == 2 ]] || fail "$(<calls)"

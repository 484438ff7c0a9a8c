# The playbook takes an override only from -e, and the advice of its refusals and failures works as printed.
require ansible-playbook
ansible=$(dirname "$(command -v ansible-playbook)")
# shellcheck source=tests/harness/rigs/playbook.sh
source "$harness/rigs/playbook.sh"
start_light_hosts ops100 ops110
declare_in_project <<'END'
volume rows { host_path = "/srv/rows" }

service db from small {
  on          = "ops100"
  replication = "single"
  mounts { "/rows" = rows }
}
END
on workstation git init --quiet
compile
expect 0 workstation sh -c 'generated/e2e/images/build.sh --bundle && herdc lock --built'
compile
commit 'Add the database'
play 0
on ops100 docker exec db touch /rows/first

# Runs the playbook with the override that the last one has advised first.
follow_advice() {
  local override
  override=$(grep -m 1 -oP -- '-e \Kherd_allow_data_change=\w+' <<<"$output") || fail "no override is advised: $output"
  play 0 -e "$override"
}

sections sources revert rename

# shellcheck shell=bash disable=SC2154 # run.sh has the variables
# Runs each command of docs/how-to/ansible-operations.md, with Debian's Ansible, and without herdc and the secrets.
require ansible ansible-playbook
# shellcheck disable=SC2034 # the rig reads it
ansible=$(dirname "$(command -v ansible-playbook)")
# shellcheck source=tests/harness/rigs/playbook.sh
source "$harness/rigs/playbook.sh"
use_library <"$light/cases/night-shift/cluster.herd"
start_light_hosts ops100 ops110
rm "$home/bin/herdc"
echo 'herd_secrets: { key-db: hunter2, key-backup: passphrase }' >"$home/variables.yml"
code_blocks how-to/ansible-operations.md 'sh host' | sed s/shop/e2e/g >"$WORK/guide"
grep '^ansible' "$WORK/guide" >"$WORK/unused"

apply() { play "$1" --extra-vars @/root/variables.yml --extra-vars herd_wait=120; } # STATUS

# guide STATUS REGEX [OLD NEW]: runs the only command that matches, with a placeholder replaced.
guide() {
  local line
  line=$(grep '^ansible' "$WORK/guide" | grep -E -- "$2")
  [[ $line != *$'\n'* ]] || fail "several commands match $2"
  grep -vxF -- "$line" "$WORK/unused" >"$WORK/others" || true
  mv "$WORK/others" "$WORK/unused"
  expect "$1" workstation env ANSIBLE_SSH_TRANSFER_METHOD=piped ANSIBLE_REMOTE_USER=root bash -ec \
    "$(grep -v '^ansible' "$WORK/guide")"$'\n'"${line/"${3-}"/${4-}}" </dev/null
}

sql() { on ops100 docker exec --user=postgres db psql -Atq --command="$1"; } # STATEMENTS

assert_notes() { # COUNT
  assert_equal "the rows" "$1|$(($1 * ($1 + 1) / 2))" "$(sql 'SELECT count(*), sum(number) FROM notes')"
}

back_up_uploads() { # MACHINE NAME
  expect 0 "$1" env "HERD_HOST=$2" /var/lib/herd/tree/e2e/core/uploads-backup.sh --run
}

apply 0
sql 'INSERT INTO notes SELECT generate_series(1, 1000)'
write_file ops110 /srv/uploads/note <<<first
sections commands database volume local-backups
if ((${#selected_sections[@]} == 0)); then
  assert_empty "the commands that have not run" cat "$WORK/unused"
fi

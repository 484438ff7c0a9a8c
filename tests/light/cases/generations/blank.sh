# All hosts are replaced, so only the destination knows that there was data.
replace_hosts() {
  local host
  for host in "${machines[@]}"; do
    power_off "$host"
    rm -rf --one-file-system "${disks:?}/$host" "$disks/$host-root"
    power_on "$host"
  done
  rm -rf "$home/.local/state/herdc/deployments" # as on another workstation
}
add_data 5
expected_rows=$(rows)

log "a declared move does not count as never deployed"
replace_hosts
sed -i '/^volume \(db-data\|uploads\) /s| }$|, previous { at = ["ops100:/srv/old"], data = "move" } }|
  /^volume uploads /s|/srv/old|/srv/older|' "$source/cluster.herd"
refused 'volume db-data may have had data in ops100:/srv/old' herdc deploy --yes "${slow[@]}"
sed -i 's|, previous {[^}]*}||' "$source/cluster.herd"

log "each volume is refused until it is restored"
refused "\`herdc deploy --restore db-data\`" herdc deploy --yes "${slow[@]}"
assert_empty "the hosts that run db" running_on db
refused "\`herdc deploy --restore uploads\`" herdc deploy --yes --restore db-data "${slow[@]}"
assert_empty "the hosts that run web" running_on web
deploy --restore uploads "${slow[@]}"
assert_equal "the rows" "$expected_rows" "$(rows)"
assert_equal "the upload" 5 "$(on "$at" cat /srv/uploads/note)"

log "or until it is given up by its name"
replace_hosts
deploy --init-volume db-data,uploads "${slow[@]}"
assert_equal "the rows" '' "$(rows)"
expect 0 workstation herdc run uploads-backup-guard
expect 0 workstation herdc run db-test-restore

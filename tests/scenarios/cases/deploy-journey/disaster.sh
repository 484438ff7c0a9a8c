# All hosts and the workstation's files are lost. A clone and the key bring everything back on blank hosts.
if ! is_selected return; then
  backup_time=$EPOCHSECONDS
  back_up
  sleep 70 # the database archives its WAL once a minute
fi
key=$(cat "$home"/.config/herdc/keys/*)
for host in "${machines[@]}"; do
  if [[ -e /proc/${machine_pid[$host]} ]]; then
    power_off "$host"
  fi
  rm -rf "${disks:?}/$host"
done
loss_time=$((EPOCHSECONDS + 1))
new_clone
rm -rf "$home"/{.cache,.config/herdc,.local,.ssh/known_hosts} "${source:?}"/*
for host in "${machines[@]}"; do
  new_server "$host" blank
done

in_new_clone=("${in_clone[@]}" "HERD_VAULT_KEY=$key")
refused "run \`herdc deploy --rebuild app\`" "${in_new_clone[@]}" herdc deploy --yes
lost_images=$(grep -oP 'herdc deploy --rebuild \K[\w-]+' <<<"$output" | sort -u | paste -sd ,)
refused --restore "${in_new_clone[@]}" herdc deploy --yes --build-network host --wait 300 --rebuild "$lost_images"
expect 0 workstation "${in_new_clone[@]}" herdc deploy --yes --build-network host --wait 300 --restore db-data,uploads
deployment_log=$output
show_output
expect 0 workstation "${in_new_clone[@]}" herdc status
await_writes
assert_restored rows db-data "$backup_time" "$loss_time"
assert_restored uploads uploads "$backup_time" "$loss_time"
for kind in rows uploads; do
  request ops100 "$kind" --fail >"$WORK/stored"
  ! grep -qx outdated "$WORK/stored" || fail "the $kind of the host that had returned were restored"
done
end_period "the loss of all hosts"

# The host of the database and the uploads dies, and both are restored on the other one.
backup_time=$EPOCHSECONDS
back_up
sleep 70 # the database archives its WAL once a minute
power_off ops110
loss_time=$((EPOCHSECONDS + 1))
refused unreachable herdc status
refused "pass \`--restore db-data,uploads\`" herdc deploy --yes

forget_previous # that of the move names the place to which the database returns
place db ops100
place web ops100
change cluster.herd 'machines servers {' $'machines servers {\n  retired = ["ops110"]'
declare_previous restore db-data uploads
if is_selected move; then
  # The copy that the move has left on this host may be better than the backup, so it stays.
  refused "Restore to another path" herdc deploy --yes
  change cluster.herd '/db" }' '/db2" }'
fi
release "Restore the shop on ops100"
await_writes
assert_restored rows db-data "$backup_time" "$loss_time"
assert_restored uploads uploads "$backup_time" "$loss_time"
end_period "the death of a host"
forget_previous
release "Forget the restore" ops110

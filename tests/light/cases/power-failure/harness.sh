log "the power failure refuses any other file system"
mkdir "$disks/ops100/inner"
for directory in "$disks" "$disks/ops100/inner"; do
  run_status=0
  "$harness/python/shut_down_disks.py" "$directory" 2>"$WORK/refusal" || run_status=$?
  assert_equal "the refusal" "1 $directory is not the mount point of $directory.img" "$run_status $(<"$WORK/refusal")"
done

log "it loses what was not flushed"
on ops100 sh -ec 'echo kept >/root/kept && sync /root/kept /root && echo lost >/root/lost'
power_off ops100
power_on ops100
assert_equal "the files" kept "$(on ops100 sh -c 'cat /root/kept /root/lost 2>/dev/null || true')"

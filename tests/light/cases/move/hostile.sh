# shellcheck disable=SC2016 # the shells on the hosts expand these
# H9: the old host can write only to the new volumes, and the new host can read only the old ones.
declare_on ops120

log "it cannot put a volume over the programs of the image"
write_file ops110 /run/bin/docker 0755 <<END
#!/bin/bash
set -o pipefail
$docker "\$@" | sed 's/,%2Fanonymous\$/,%2Fbin/'
END
refused "has no volume at /bin" herdc deploy --yes --move rows
on ops110 rm /run/bin/docker

log "a link does not lead out of the volume, when a directory takes its place"
on ops110 ln -s /etc /srv/rows/door
deploy_until 'receive_volume first' --move rows
on ops110 sh -ec 'rm /srv/rows/door && mkdir /srv/rows/door && echo forged >/srv/rows/door/forged'
on ops110 mknod /srv/rows/x c 1 3
resume
finish_deployment 1
assert_equal "the file" forged "$(on ops120 cat /srv/rows/door/forged)"
expect 1 ops120 test -e /etc/forged
on ops110 rm -r /srv/rows/{door,x}

log "a shell in place of the receiving rsync can do no more"
write_file ops120 /root/attack 0755 <<'END'
#!/bin/bash
exec 2>/dev/null
attempts=(
  'touch /forged' 'touch /usr/forged' 'touch /volume/../forged' 'cat /etc/shadow' 'ls /proc/1' 'ls /var/lib/herd'
  'mount -o remount,rw /usr' 'mount -t proc proc /volume' 'mknod /volume/disk b 8 0' '/usr/sbin/chroot /usr /bin/true'
  'chmod 0 /dev/null' ': >/dev/tcp/10.77.0.100/80' 'kill -0 -1'
)
for attempt in "${attempts[@]}"; do
  if (eval "$attempt"); then echo "$attempt"; fi
done >/volume/successes
exit 1
END
on ops120 cp /usr/bin/rsync /root/rsync
on ops120 cp /root/attack /usr/bin/rsync
expect 1 workstation herdc deploy --yes --move rows
on ops120 cp /root/rsync /usr/bin/rsync
assert_empty "the successful attacks" on ops120 cat /srv/rows/successes

log "a shell in place of the sending rsync can only read the volume"
write_file ops110 /root/attack 0755 <<'END'
#!/bin/bash
attempts=(
  'cat /volume/table' 'touch /volume/forged' 'touch /volume/disk/forged' 'touch /forged' 'cat /etc/shadow' 'ls /proc/1'
  'ls /var/lib/herd' 'mount -o remount,rw /volume' '/usr/sbin/chroot /usr /bin/true' ': >/dev/tcp/10.77.0.100/80'
  'kill -0 -1'
)
successes=''
for attempt in "${attempts[@]}"; do
  if (eval "$attempt") &>/dev/null; then successes+="[$attempt]"; fi
done
echo "successes: $successes." >&2
exit 1
END
on ops110 sh -ec 'mkdir /srv/rows/disk && mount -t tmpfs disk /srv/rows/disk'
on ops110 sh -ec 'cp /usr/bin/rsync /root/rsync && cp /root/attack /usr/bin/rsync'
refused "successes: [cat /volume/table]." herdc deploy --yes --move rows
on ops110 cp /root/rsync /usr/bin/rsync
on ops110 sh -ec 'umount /srv/rows/disk && rmdir /srv/rows/disk'

declare_on ops110
deploy --delete-old-copy rows,named,archive,/anonymous
assert_serves_on ops110

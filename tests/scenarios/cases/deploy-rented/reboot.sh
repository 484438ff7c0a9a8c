# cloud-init writes /etc/hosts from its template, and ufw starts before Docker.
on ops100 sh -c 'echo 192.0.2.1 forgotten >>/etc/hosts'
reboot_server ops100
wait_for 180 "the page after a reboot" visit ops100
on ops100 systemctl is-system-running --wait || fail "a unit has failed: $(on ops100 systemctl --failed)"

! on ops100 grep forgotten /etc/hosts || fail "cloud-init has not rewritten /etc/hosts"
assert_equal "the host's own address" "$(address_of ops100)" \
  "$(on ops100 getent ahostsv4 ops100 | awk 'NR == 1 { print $1 }')"
expect 0 ops100 ufw status
assert_output 'Status: active'
assert_in_sync

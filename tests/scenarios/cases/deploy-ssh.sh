# Each way in which one server can refuse a login gives one error, before any server is changed. Then the servers are
# reached only through a jump host and on another port.
start_machines

# assert_refused REGEX: asserts that a deployment fails with one error, which is about ops120 and matches REGEX.
assert_refused() {
  local before
  before=$(snapshot)
  refused herdc deploy --yes
  assert_equal "the number of errors" 1 "$(grep -ci '^error' <<<"$output")"
  assert_matches "^error.*ops120.*($1)"
  assert_equal "a server" "$before" "$(snapshot)"
  on workstation pkill -x ssh || true # a shared connection would outlive the next change
}

disconnect ops120
assert_refused 'unreachable|cannot connect'
connect ops120

cp "$home/.ssh/known_hosts" "$WORK/known_hosts"
sed -i "/^ops120/s| .*| $(<"$home/.ssh/id_ed25519.pub")|" "$home/.ssh/known_hosts"
assert_refused 'host key'
sed -i /^ops120/d "$home/.ssh/known_hosts"
assert_refused 'host key'
cp "$WORK/known_hosts" "$home/.ssh/"

on ops120 mv /home/admin/.ssh/authorized_keys{,.off}
assert_refused 'Permission denied|rejected'
on ops120 mv /home/admin/.ssh/authorized_keys{.off,}

on ops120 mv /etc/sudoers.d/admin{,.off}
assert_refused sudo
on ops120 mv /etc/sudoers.d/admin{.off,}

new_server ops9
for host in "${machines[@]}"; do
  on "$host" tee /etc/ssh/sshd_config.d/jump.conf <<<$'Port 2222\nAllowUsers admin@'"$(address_of ops9)" >/dev/null
  on "$host" systemctl restart ssh
done
change cluster.herd 'user = "admin"' "user = \"admin\", port = 2222, jump_host = \"admin@$(address_of ops9)\""
on workstation ssh-keygen -R "$(address_of ops120)" >/dev/null
deploy --only web --accept-new-host ops120
assert_equal "the versions" "v1 v1 v1" "$(versions)"
expect 0 workstation herdc logs web --host ops120
assert_output "serving v1"

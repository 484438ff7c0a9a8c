# Each way in which one server can refuse a login gives one error, before any server is changed. Then the servers are
# reached only through a jump host and on another port.
start_machines

# assert_no_login REGEX: asserts that a deployment fails with one error, which is about ops120 and matches REGEX.
assert_no_login() {
  local before
  before=$(snapshot)
  refused ops120 herdc deploy --yes
  assert_equal "the number of errors" 1 "$(grep -ci '^error' <<<"$output")"
  assert_matches "^error.*ops120.*($1)"
  assert_equal "a server" "$before" "$(snapshot)"
}

disconnect ops120
assert_no_login 'unreachable|cannot connect'
connect ops120

cp "$home/.ssh/known_hosts" "$WORK/known_hosts"
sed -i "/^ops120/s| .*| $(<"$home/.ssh/id_ed25519.pub")|" "$home/.ssh/known_hosts"
assert_no_login 'host key'
sed -i /^ops120/d "$home/.ssh/known_hosts"
assert_no_login 'host key'
cp "$WORK/known_hosts" "$home/.ssh/"

on ops120 mv /home/admin/.ssh/authorized_keys{,.off}
assert_no_login 'Permission denied|rejected'
on ops120 mv /home/admin/.ssh/authorized_keys{.off,}

on ops120 mv /etc/sudoers.d/admin{,.off}
assert_no_login sudo

# From now on, one server asks for a password, and never remembers it.
printf '%s\n' 'Defaults timestamp_timeout=0' 'admin ALL=(ALL) ALL' | on ops120 tee /etc/sudoers.d/admin >/dev/null
echo "it's a \$ecret" >"$home/sudo-password"
on ops120 chpasswd <<<"admin:$(<"$home/sudo-password")"
assert_no_login --ask-sudo-password
refused "check the password" herdc deploy --yes --sudo-password-file /root/vault-password
sudo=(--sudo-password-file /root/sudo-password)

new_server ops9
for host in "${machines[@]}"; do
  on "$host" tee /etc/ssh/sshd_config.d/jump.conf <<<$'Port 2222\nAllowUsers admin@'"$(address_of ops9)" >/dev/null
  on "$host" systemctl restart ssh
done
change cluster.herd 'user = "admin"' "user = \"admin\", port = 2222, jump_host = \"admin@$(address_of ops9)\""
on workstation ssh-keygen -R "$(address_of ops120)" >/dev/null
cp "$home/.ssh/known_hosts" "$WORK/known_hosts"
fingerprint=$(on ops120 ssh-keygen -l -f /etc/ssh/ssh_host_ed25519_key.pub | cut -d ' ' -f 2)
logins() { on ops120 journalctl --grep '^Accepted' | wc -l; }
before=$(logins)
refused "verify it on that machine" herdc deploy --yes --accept-new-host ops120 </dev/null
refused "and not SHA256:other" herdc deploy --yes --accept-new-host ops120=SHA256:other
refused "the host key of ops120 was not accepted" \
  script --quiet --return --command 'herdc deploy --yes --accept-new-host ops120' /dev/null <<<n
assert_output "$fingerprint"
assert_equal "the logins without a trusted key" "$before" "$(logins)"
cmp "$WORK/known_hosts" "$home/.ssh/known_hosts" || fail "a rejected key was stored"

deploy --only web --accept-new-host "ops120=$fingerprint" "${sudo[@]}"
assert_equal "the input of a command, after the password" input \
  "$(echo input | on workstation herdc exec web --host ops120 "${sudo[@]}" -- cat)"
assert_equal "the versions" "v1 v1 v1" "$(versions)"
expect 124 workstation timeout 15 herdc logs web --host ops120 --follow "${sudo[@]}"
assert_output "serving v1"
wait_for 10 "docker logs to end" on ops120 sh -c '! grep -qsx docker /proc/[0-9]*/comm'
wait_for 10 "the connections to end" on workstation sh -c '! pgrep -x ssh'

log "one address behind two jump hosts"
for host in ops100 ops110; do
  on "$host" sh -c 'rm /etc/ssh/sshd_config.d/jump.conf && systemctl restart ssh && ip address add 10.99.0.1 dev lo'
  sed -i "s/^$host,/&10.99.0.1,/" "$home/.ssh/known_hosts"
done
printf 'ControlMaster auto\nControlPersist 60\nControlPath ~/.ssh/%%C\n' >"$home/.ssh/config"
group() {
  echo "machines $1 { hosts = \"$2\", address = \"$(address_of "$2")\"," \
    "ssh { user = \"admin\", host = \"10.99.0.1\", jump_host = \"admin@$(address_of "$2")\" } }"
}
change cluster.herd "$(sed -n '/^machines ops/,/^}/p' "$source/cluster.herd")" \
  "$(group east ops100 && group west ops110)"
sed -i '/^service zookeeper/,/^}/d; /^volume zookeeper/d; /^proxy edge/,$d; s/= ops$/= ["ops100", "ops110"]/' \
  "$source/cluster.herd"
change web/server.pl "'v1'" "'v2'"
deploy --parallel 1
assert_equal "the versions" "v2 v2 v1" "$(versions)"
change cluster.herd "admin@$(address_of ops110)" "admin@$(address_of ops100):22"
refused "the host is named ops100, not ops110" herdc deploy --yes

# Secrets from all three sources and hostile strings arrive unchanged. The secrets leak nowhere, and rotating one
# restarts only its users.
cat >>"$source/cluster.herd" <<END

service worker {
  image        = web-image
  on           = ["ops100", "ops110"]
  memory       = 64MiB
  cpus         = 1
  ready        = 1s
  secrets      = [from-vault]
  env {
    TOKEN = from-env
$("$harness/python/values.py" write)
  }
}
END
deploy

# in_container HOST SERVICE USER COMMAND…
in_container() { on "$1" docker exec --user "$3" "$2" "${@:4}"; }

assert_delivered() {
  local name
  for name in from-env from-vault from-command; do
    in_container ops120 web 8080 cat "/run/secrets/$name" | cmp - "$home/$name" || fail "the secret $name has changed"
    if in_container ops120 web 65534 cat "/run/secrets/$name" &>/dev/null; then fail "another user can read $name"; fi
  done
  assert_equal "the variable" "$(<"$home/from-env")" "$(in_container ops110 worker 8080 printenv TOKEN)"
}

assert_delivered
in_container ops110 worker 8080 env --null | "$harness/python/values.py" check || fail "a string has changed"
assert_equal "the files with a secret that the SSH user can read" "" \
  "$(on ops120 runuser -u admin -- grep -rlsF -D skip "$secret_marker" /etc /home /run /tmp /var/lib/herd /dev/shm)"

# restarted BEFORE: prints the containers that have been restarted or replaced since `instances` printed BEFORE.
restarted() { instances beacon web edge worker | grep -vxF "$1" | cut -d ' ' -f 1,2 | tr -d ' ' | paste -s -d ' '; }

before=$(instances beacon web edge worker)
set_secret from-command
deploy
assert_equal "the users of from-command" "ops100/web ops110/web ops120/web" "$(restarted "$before")"

# Record each command line on the workstation and on one server while all secrets are rotated.
before=$(instances beacon web edge worker)
for name in from-env from-vault from-command; do set_secret "$name"; done
trace=(strace --follow-forks --quiet=all --trace=execve --signal=none --string-limit=1000000)
servers=$(pgrep -d , --ns "${machine_pid[ops100]}" --nslist pid -x 'systemd|sshd|dockerd|containerd')
start server-commands "${trace[@]}" --attach="$servers"
tracer=$started
install -D /dev/stdin "$home/logging/ssh" <<'END' # herdc shows the messages of ssh only if it fails
#!/bin/sh
exec /usr/bin/ssh -E /root/ssh.log "$@"
END
# shellcheck disable=SC2016 # expanded by the shell on the workstation
on workstation sh -c 'PATH=/root/logging:$PATH exec "$@"' - \
  "${trace[@]}" --seccomp-bpf --daemonize --output=/root/commands herdc deploy --yes --verbose \
  --ssh-option LogLevel=DEBUG3 >"$WORK/verbose.log" 2>&1 ||
  fail "the deployment failed: $(tail -n 30 "$WORK/verbose.log")"
stop "$tracer"
assert_delivered
assert_equal "the users of the secrets" "ops100/web ops100/worker ops110/web ops110/worker ops120/web" \
  "$(restarted "$before")"

assert_no_secret "the verbose output" "ops100 |   secret from-env: changed" <"$WORK/verbose.log"
assert_no_secret "the log of ssh" "debug3:" <"$home/ssh.log"
assert_no_secret "a command line on the workstation" '"ssh"' <"$home/commands"
assert_no_secret "a command line on the server" secrets/web.next/from-env <"$WORK/server-commands.log"
on ops100 journalctl --output=export | assert_no_secret "the journal" COMMAND=
on ops100 docker inspect --format '{{json .Config.Labels}}' web worker | assert_no_secret "a label" org.herdc
tar -C "$source" -c . | assert_no_secret "the project" from-vault

# Power failures that lose every block which the host has not flushed. Docker and the system have a disk each.
# The host must recover from one after a deployment, and during a load, a pull, a build and the creation of a container.
hosts_with_real_disks=(ops100)
start_light_hosts ops100
cat >>"$source/web/Dockerfile" <<'DOCKERFILE'
COPY numbers /www/numbers
DOCKERFILE
echo first >"$home/token"
seq 1 10000 >"$source/web/numbers"
declare_in_project <<'HERD'
secret token { command = ["cat", "/root/token"] }

service web from small {
  on      = ops
  restart = "always"
  secrets = [token]
  env { VERSION = "v1" }
  ports { http = 8080 }
  health { path = "/", start_period = 1s, interval = 1s }
}
HERD
deploy

# new_numbers: changes the file that the image serves, and so its last layer.
new_numbers() { echo "$((++edits))" >>"$source/web/numbers"; }
edits=0

assert_numbers() {
  wait_for 30 "the service" from_host ops100 curl --silent --fail "http://$(address_of ops100):8080/"
  assert_equal "the served bytes" "$(wc -c <"$source/web/numbers")" \
    "$(from_host ops100 curl --silent "http://$(address_of ops100):8080/numbers" | wc -c)"
}

# pause_after_docker COMMAND: until the next boot, that command of Docker does not return on the host.
pause_after_docker() {
  rm -f "$WORK/ops100/paused"
  write_file ops100 /run/bin/docker 0755 <<SCRIPT
#!/bin/bash
$docker "\$@" || exit
[[ \$1 != $1 ]] || { touch "$WORK/ops100/paused" && sleep infinity; }
SCRIPT
}

await_pause() { wait_for 120 "the call of Docker" test -e "$WORK/ops100/paused"; }

# Writes the names of Docker's new files to the disk, as Linux does within five seconds. Their contents take thirty.
commit_journal() { dd if=/dev/zero of="$disks/ops100/commit" bs=1 count=1 conv=fsync status=none; }

# Cuts the power during the running deployment, and boots the host again.
cut_deployment() {
  commit_journal
  power_off ops100
  wait "$deployment" || true
  power_on ops100
}

# Runs what the boot unit would.
boot_script=(env HERD_BOOT=yes /var/lib/herd/tree/e2e/core/ops-up.sh)

sections harness deployment damage load layers container build pull no-changes

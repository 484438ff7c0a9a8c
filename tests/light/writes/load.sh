# A load of writes for the service `web`, which must mount a volume at /rows and admit the switch to port 8080.
require python3 rsync

# Adds the program that stores a row to the image in $source/web.
accept_writes() {
  cp "$light/writes/add.sh" "$source/web/"
  echo 'COPY add.sh /www/cgi-bin/add' >>"$source/web/Dockerfile"
}

# Starts the client, and sets $writes to its ID.
start_writes() {
  local host
  local -a addresses=()
  for host in "${machines[@]}"; do addresses+=("$(address_of "$host")"); done
  start writes nsenter --net="$switch" "$light/writes/client.py" "${addresses[@]}"
  writes=$started
  await_write
}

has_more_writes() { (($(wc -l <"$WORK/writes.log") > $1)); } # COUNT
await_write() { wait_for 30 "a write" has_more_writes "$(wc -l <"$WORK/writes.log")"; }

# running_on SERVICE: prints the hosts on which a container of the service runs.
running_on() {
  local host
  for host in "${machines[@]}"; do
    on "$host" docker ps --filter "name=^$1(\\..*)?$" --format "$host"
  done | xargs
}

# assert_writes_on HOST: only that host runs the service, which takes new rows and has every acknowledged one.
assert_writes_on() {
  assert_equal "the hosts that run web" "$1" "$(running_on web)"
  await_write
  sort "$WORK/writes.log" >"$WORK/acknowledged"
  on "$1" docker exec web cat /rows/table | sort >"$WORK/stored"
  assert_empty "the lost writes" comm -23 "$WORK/acknowledged" "$WORK/stored"
}

# pause_after PATTERN: the next command for a host that matches an extended regular expression does not return after it
# has run, until `resume`. `is_paused` tells when it has run.
pause_after() {
  cp "$harness/light_ssh.sh" "$home/bin/real-ssh"
  install "$light/writes/pausing_ssh.py" "$home/bin/ssh"
  echo "$1" >"$home/pattern"
}
is_paused() { [[ -e $home/paused ]]; }
resume() { rm "$home/paused"; }

# deploy_until PATTERN OPTION…: starts a deployment, and returns when it has paused.
deploy_until() {
  pause_after "$1"
  start_deployment "${@:2}"
  wait_for 120 "the step $1" is_paused
}

# finish_deployment STATUS: waits for it, and asserts its exit status, which may be a list. Sets $output.
finish_deployment() {
  local status=0
  wait "$deployment" || status=$?
  output=$(<"$WORK/deployment.log")
  [[ " $1 " == *" $status "* ]] || fail "the deployment exited with status $status, expected $1: $output"
}

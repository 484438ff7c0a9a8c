# shellcheck shell=bash
# shellcheck disable=SC2154 # variables are shared with run.sh and the scenarios
# The guarantees of docs/concepts/guarantees.md, tested through `herdc deploy` by what a user sees: responses under
# load, data and running processes. An engine's scenario starts its machines, writes the declarations of the cluster,
# and calls `test_guarantees`. It lists its agents in `agents`. The cases that need two of them are skipped if it has
# only one. An engine that gives each app a DNS name sets `name_of_client` to that of the app `client`. One
# whose jobs run on Chronos sets `batch_app` to the name of that app.

get() { # APP [PATH]
  at_switch curl --silent --fail --max-time 10 --header "Host: $1.example.com" "http://$(address_of ops100)/${2-}"
}
serves() { [[ $(get "$1") == "$2" ]]; }

# The virtual hosts are PID namespaces inside this one.
processes() { pgrep --full "^probe $1" || (($? == 1)) || abort "cannot list the processes"; } # 1: no match
runs() { [[ $(processes "$2" | wc -l) == "$1" ]]; }                                           # COUNT 'NAME [VERSION]'

# Prints the agent of a process, whose parent is the container's shim.
agent_of() { nsenter --target "$(ps -o ppid= -p "$1" | tr -d ' ')" --uts hostname; }

watch_overlaps() {
  while sleep 0.2; do ps -e -o args | awk '/^probe (lone|slow) / && seen[$2]++ { print $2 }'; done
}

assert_no_overlap() { assert_empty "the apps and jobs that ran twice" sort -u "$WORK/overlaps.log"; }

assert_settled() {
  wait_for 180 "a healthy status" on workstation herdc status
  deploy "${deploy_options[@]}"
  assert_matches '^No changes\.'
}

update() { deploy "${deploy_options[@]}" "$@"; }
failed_update() { refused "$1" herdc deploy --yes "${deploy_options[@]}" "${@:2}"; } # MESSAGE OPTION…
advised_options() { grep -oE -- '--launch-option [a-z]+=--destroy=[[:alnum:]@-]+' <<<"$1" | sort -u; }

test_first_deployment() {
  cp "$scenarios/conformance/probe.pl" "$source/"
  cat "$scenarios/conformance/apps.herd" >>"$source/cluster.herd"
  echo 'export WORD=red' >"$home/environment"
  start overlaps watch_overlaps
  update
  serves client client1,red, || fail "the first version is not served"
  get store | cut -d , -f 3 >"$WORK/data-id"
  assert_settled
  mkdir -p "$WORK/monitor"
  start_load
}

start_load() {
  start client nsenter --net="$switch" \
    "$harness/python/clients.py" browse "$requests" "$(address_of ops100)" web.example.com
  echo "$started" >"$WORK/load"
  wait_for 30 "a response" grep -q web1 "$requests"
}

calls() { [[ $(get web call) == "$1 client1,red," ]]; } # 'GREETING HOST:PORT'

# `web` reads the address of `client` from its configuration file, and calls it.
test_config_and_address() {
  local address
  address=$(address_of ops100):10001
  # shellcheck disable=SC1003 # `\(` is the interpolation of herd
  change cluster.herd 'instances = 2 }' \
    'instances = 2, config { content { "/etc/probe/settings" = "hello \(client.ports.http.endpoint)" } } }'
  if [[ -n ${name_of_client-} ]]; then
    update
    wait_for 60 "a call through the scheduler's name" calls "hello $name_of_client:8080"
  fi

  log "the proxy opens the address before the client needs it"
  assert_no_failed_request
  kill "$(<"$WORK/load")" # a new port replaces the only container of the proxy
  change cluster.herd '"hello ' '"strict '
  change cluster.herd 'proxy edge {' 'proxy edge {'$'\n''  route ":10001" { to = client.ports.http, interval = 2s }'
  update
  wait_for 60 "a call through the proxy" calls "strict $address"
  : >"$requests"
  start_load

  log "a changed file causes a rolling update, and a broken one is rolled back"
  change cluster.herd '"strict ' '"ciao '
  update
  wait_for 60 "the end of the old tasks" runs 2 web
  calls "ciao $address" || fail "the changed file is not in use"
  change cluster.herd '"ciao ' '"broken '
  failed_update "The deployment stopped" --wait 30
  wait_for 60 "the end of the broken tasks" runs 2 web
  calls "ciao $address" || fail "the previous file is not in use"
  change cluster.herd '"broken ' '"ciao '
  update
  assert_settled
  assert_no_failed_request
}

assert_same_data() { wait_for 30 "the data of $1" serves store "$1,,$(<"$WORK/data-id")"; }

test_update() {
  local name
  for name in web lone store; do change cluster.herd "${name}1" "${name}2"; done
  update
  wait_for 30 "the end of the old tasks" runs 0 'web web1'
  serves web web2,, || fail "the new version is not served"
  runs 1 'lone lone2' || fail "the new single instance does not run"
  assert_same_data store2
  assert_no_failed_request
  assert_no_overlap
  # No scheduler is forced to spread the instances, so `herdc status` must show if they share a host.
  if ((${#agents[@]} > 1)) && (($(for pid in $(processes web); do agent_of "$pid"; done | sort -u | wc -l) == 1)); then
    run workstation herdc status
    assert_output ", all on "
  fi
}

# `web` and `store` run but are unhealthy, and `worker` crashes. Only `client` depends on one of them.
test_rollback() {
  change cluster.herd '"web2"' '"web3", fault = "error"'
  change cluster.herd '"store2"' '"store3", fault = "error"'
  change cluster.herd '"worker1"' '"worker2", fault = "crash"'
  change cluster.herd lone2 lone3
  echo 'export WORD=blue' >"$home/environment"
  failed_update 'worker keeps crashing' --wait 45
  assert_matches '^ .*web: .*; .*(health check|probe failed).*\.\.\.$'
  wait_for 30 "the end of the broken tasks" runs 0 '(web web3|store store3|worker worker2)'
  serves web web2,, || fail "the last healthy version is not served"
  runs 1 'worker worker1' || fail "the version before the crashing one does not run"
  assert_same_data store2
  runs 1 'lone lone3' || fail "an unrelated app was held up"
  serves client client1,red, || fail "an app was updated although its dependency failed"
  assert_no_failed_request

  log "the secret that was rotated in the failed deployment arrives, once"
  change cluster.herd '"web3", fault = "error"' '"web2"'
  change cluster.herd '"store3", fault = "error"' '"store2"'
  change cluster.herd '"worker2", fault = "crash"' '"worker1"'
  local before
  before=$(processes '(web|store|worker)')
  update
  wait_for 30 "the new secret" serves client client1,blue,
  assert_equal "the processes of the unchanged apps" "$before" "$(processes '(web|store|worker)')"
  assert_settled
  assert_no_overlap
}

# After scaling down, a stopped instance keeps its volume. An update must use the right one, or be refused with advice.
test_scaling() {
  local -a options
  change cluster.herd 'instances = 1, mounts' 'instances = 2, mounts'
  update
  change cluster.herd 'instances = 2, mounts' 'instances = 1, mounts'
  update
  wait_for 60 "the end of the second task" runs 1 store
  assert_same_data store2
  change cluster.herd store2 store4
  run workstation herdc deploy --yes "${deploy_options[@]}"
  if ((code != 0)); then
    assert_same_data store2
    read -ra options <<<"$(advised_options "$output" | xargs)"
    ((${#options[@]})) || fail "the refusal has no advice"
    update "${options[@]}"
  fi
  assert_same_data store4
}

has_other_run() { [[ $(processes slow) != @(|"$1") ]]; }

# A run takes longer than the period of its job.
test_status_and_runs() {
  cp "$source/cluster.herd" "$WORK/healthy.herd"
  cat >>"$source/cluster.herd" <<'END'
app loop from probe { version = "1", fault = "crash" }
job huge from run { schedule = "manual", memory = 900GiB }
job slow from run { schedule = "* * * * *", memory = 64MiB }
END
  failed_update "The deployment stopped"
  start huge on workstation herdc run huge
  wait_for 120 "a scheduled run" runs 1 slow
  start slow on workstation herdc run slow
  local first
  first=$(processes slow)
  for _ in 1 2 3; do
    run workstation sh -c 'herdc status --format json 2>/dev/null' # a slow status prints its progress
    ((code != 0)) || fail "the status is good"
    for name in loop huge; do
      jq -e --arg name "$name" \
        '.. | objects | select(.service // "" | endswith($name)) | .drift != []' <<<"$output" >/dev/null ||
        fail "the status of $name has no reason"
    done
    sleep 3
  done
  wait_for 180 "the next run" has_other_run "$first"
  sleep 62
  assert_no_overlap
  cp "$WORK/healthy.herd" "$source/cluster.herd"
  update --prune
  assert_settled
}

test_maintenance() {
  local before agent pid
  before=$(processes web)
  expect 0 workstation herdc restart web
  wait_for 60 "the end of the old tasks" runs 2 web
  ! grep -Fxf <(echo "$before") <(processes web) || fail "a task was not restarted"
  assert_no_failed_request

  log "the agent without the volume is drained, retired, and brought back"
  agent=$(printf '%s\n' "${agents[@]}" | grep -vx "$(agent_of "$(processes store)")")
  expect 0 workstation herdc drain "$agent" --allow-downtime web,client,lone,worker${batch_app:+,$batch_app}
  for pid in $(processes ''); do [[ $(agent_of "$pid") != "$agent" ]] || fail "a drained agent runs a task"; done
  wait_for 120 "the tasks to move" runs 2 web
  expect 0 workstation herdc undrain "$agent"
  assert_settled
  cp "$source/cluster.herd" "$WORK/healthy.herd"
  change cluster.herd '  masters = ' "  retired = [\"$agent\"]"$'\n''  masters = '
  update
  assert_empty "the containers of a retired agent" on "$agent" docker ps --quiet
  cp "$WORK/healthy.herd" "$source/cluster.herd"
  update
  assert_output "herdc undrain $agent"
  expect 0 workstation herdc undrain "$agent"
  assert_settled
  assert_no_failed_request
}

names_agent() { [[ $(on workstation herdc status --limit ops100 --format json || true) == *"$1 is unreachable"* ]]; }

# The agent of `lone` keeps running its tasks, but cannot reach anything.
test_partition() {
  local agent single before
  local -a options
  if [[ -n ${batch_app-} ]]; then
    # Failover needs a second Chronos (see docs/limitations.md). Until now, a drain would have had no agent for it.
    change cluster.herd 'chronos.app { instances = 1' 'chronos.app { instances = 2'
    update
  fi
  assert_no_failed_request
  kill "$(<"$WORK/load")"
  single=$(processes lone)
  agent=$(agent_of "$single")
  before=$(for pid in $(processes '(web|worker|client)'); do
    if [[ $(agent_of "$pid") == "$agent" ]]; then
      echo "$pid"
    fi
  done | wc -l)
  disconnect "$agent"
  wait_for 300 "the status to name the agent" names_agent "$agent"
  wait_for 180 "the other apps to fail over" runs $((4 + before)) '(web|worker|client)'
  change cluster.herd lone3 lone4
  failed_update "$agent is unreachable" --limit "*:!$agent" --only lone,store
  assert_equal "the process of the single instance" "$single" "$(processes lone)"
  assert_no_overlap

  log "the agent is gone for good"
  read -ra options <<<"$(advised_options "$output" | xargs)"
  power_off "$agent"
  update --limit "*:!$agent" --only lone,store "${options[@]}"
  runs 1 'lone lone4' || fail "the single instance was not replaced"
  wait_for 30 "the app with a volume" get store
}

# test_guarantees [DEPLOY_OPTION…]
test_guarantees() {
  local name cases='config_and_address update rollback scaling status_and_runs maintenance partition'
  deploy_options=("$@") requests=$WORK/monitor/requests
  for name in first_deployment ${HERDC_GUARANTEES:-$cases}; do
    [[ $name != @(maintenance|partition) ]] || ((${#agents[@]} > 1)) || continue
    log "=== ${name//_/ }"
    "test_$name"
  done
  assert_no_failed_request
  report "$(wc -l <"$requests") requests during updates and rollbacks; none failed"
}

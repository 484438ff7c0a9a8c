# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with run.sh and the scenarios
# The course of a test with several hosts: its sections, the generated scripts on all hosts, and writes to ZooKeeper.

# abort MESSAGE: fails the scenario, also from a subshell. `fail` ends only the current shell, and bash ignores the exit
# status of a `$(…)` in an argument.
abort() {
  printf 'FAIL: %s\n' "$*" >&2
  kill -TERM "$scenario_pid"
  exit 1
}

# sections NAME…: runs cases/SCENARIO/NAME.sh for each NAME on the same hosts, unless run.sh was given other sections.
sections() {
  local section
  for section in "$@"; do
    [[ " ${selected_sections[*]:-$section} " == *" $section "* ]] || continue
    log "=== $section"
    echo "$section" >"$WORK/section" # run.sh prints it after a failure
    # shellcheck source=/dev/null
    source "${case_file%.sh}/$section.sh"
    rm "$WORK/section"
  done
}

# Seeds RANDOM with HERDC_SEED, or with the time. Prints the seed, and sets $seed.
seed_random() {
  seed=${HERDC_SEED:-$(date +%s)}
  RANDOM=$seed
  log "HERDC_SEED=$seed replays these steps"
}

compile() { "$HERDC" build "$source/cluster.herd" >"$WORK/build.log" 2>&1 || fail "$(cat "$WORK/build.log")"; }

# deliver HOST…: copies the generated directory to /srv/herd on the hosts.
deliver() {
  local host
  for host in "$@"; do
    on "$host" rm -rf /srv/herd.new
    on "$host" mkdir -p /srv/herd.new
    rm -rf "$WORK/tree"
    cp -r "$tree" "$WORK/tree"
    tar -C "$WORK/tree" -c . | on "$host" tar -C /srv/herd.new -x
    on "$host" sh -c 'rm -rf /srv/herd && mv /srv/herd.new /srv/herd'
  done
}

# edit OLD NEW: replaces OLD in the source, rebuilds, and delivers the result to all hosts.
edit() {
  local text
  text=$(<"$source/cluster.herd")
  [[ $text == *"$1"* ]] || fail "cannot edit the source: '$1' not found"
  write_source "${text/"$1"/"$2"}"
}

remove_ensemble() { sed -i '/^service zookeeper/,/^}/d; /^volume zookeeper/d' "$source/cluster.herd"; }

write_source() { # TEXT
  printf '%s\n' "$1" >"$source/cluster.herd"
  compile
  deliver "${machines[@]}"
}

# Makes the first word of a command its host, as in `run HOST SCRIPT…` and `expect STATUS HOST SCRIPT…`, and logs the
# command and its output.
capture() {
  local host=$1 status=0
  log "$host# ${*:2}"
  on "$@" >"$WORK/$host/output" 2>&1 || status=$?
  output=$(<"$WORK/$host/output")
  show_output
  return "$status"
}

# run_killed N HOST SCRIPT…: kills the script's process group after its Nth mutating docker call.
run_killed() {
  local at=$1 host=$2
  shift 2
  on "$host" install -D -m 0755 /dev/stdin /tmp/bin/docker <"$fakes/docker_faults.sh"
  on "$host" sh -c "echo 0 >/tmp/calls; echo KILL >/tmp/signal; echo $at >/tmp/kill-at"
  run "$host" env PATH=/tmp/bin:/usr/sbin:/usr/bin:/sbin:/bin setsid --wait "$@"
}

# everywhere SCRIPT OPTION…: runs the script on all hosts concurrently, and sets $codes to the exit statuses.
everywhere() {
  local host
  local -a running=()
  log "all# $*"
  for host in "${machines[@]}"; do
    on "$host" "$@" >"$WORK/$host/output" 2>&1 &
    running+=($!)
  done
  codes=()
  for host in "${!running[@]}"; do
    if wait "${running[host]}"; then codes+=(0); else codes+=($?); fi
    sed "s/^/          | /" "$WORK/${machines[host]}/output"
  done
}

# converge SCRIPT: repeats `everywhere` until no host exits with status 3.
converge() {
  local rounds
  for rounds in 1 2 3 4; do
    everywhere "$@"
    [[ ${codes[*]} != *[12]* ]] || fail "$* exited with statuses ${codes[*]}"
    [[ ${codes[*]} == *3* ]] || return 0
  done
  fail "$* did not converge in $rounds rounds: ${codes[*]}"
}

# --- Monitoring writes ---

addresses() { for host in "${machines[@]}"; do address_of "$host" && echo; done; }

# Starts the writer, and discards the records of the previous one.
start_writer() {
  mkdir -p "$WORK/monitor"
  rm -f "$WORK/monitor"/{acknowledged,members}
  addresses >"$WORK/monitor/addresses"
  start monitor nsenter --net="$switch" "$harness/python/monitor.py" watch "$WORK/monitor"
  monitor_pid=$started
  wait_for 30 "the first write" test -s "$WORK/monitor/acknowledged"
}

# assert_no_data_loss [--min-members N] [--max-gap SECONDS]: stops the writer. Asserts that every member has every
# acknowledged write, that there were never two leaders at once, that at least N members were always up, and that the
# ensemble never went without a write for more than SECONDS. The default allows for an election on busy CPUs.
assert_no_data_loss() {
  local min_members=0 max_gap=60 least
  while (($#)); do
    case $1 in
      --min-members) min_members=$2 ;;
      --max-gap) max_gap=$2 ;;
      *) fail "assert_no_data_loss: unknown option $1" ;;
    esac
    shift 2
  done
  sleep 1
  kill "$monitor_pid"
  # shellcheck disable=SC2046 # one argument per address
  at_switch "$harness/python/monitor.py" judge "$WORK/monitor" "$max_gap" $(addresses) |
    tee "$WORK/monitor/judgement" ||
    fail "acknowledged writes were lost, the writes stopped for too long, or there were two leaders at once"
  least=$(sed -n 's/.*never fewer than \([0-9]*\) members.*/\1/p' "$WORK/monitor/judgement")
  ((least >= min_members)) || fail "only $least members were up at some point"
  report "$(tail -n 1 "$WORK/monitor/judgement")"
}

# report MESSAGE: prints a measurement, which appears in the summary of tests/run.sh.
report() { printf 'MEASURED: %s\n' "$*"; }

# --- Inspecting the cluster ---

# Starts all services on empty hosts with the generated scripts.
start_cluster() {
  everywhere machines/ops/prepare.sh
  converge core/ops-up.sh --wait 300 # the CPUs may be busy with other tests
}

# container HOST NAME: prints a fingerprint that changes when the container is replaced, restarted or renamed. The
# container must exist.
container() {
  on "$1" docker container inspect --format '{{.Name}} {{.Id}} {{.State.StartedAt}} {{.State.Running}}' "$2" ||
    abort "cannot inspect $2 on $1"
}

# Prints the fingerprints of the containers of cluster.herd on all hosts.
containers() {
  local host
  for host in "${machines[@]}"; do
    container "$host" zookeeper
    container "$host" beacon
  done
}

# Prints the number of mutating API calls that all engines have received. There must be at least one, because a count of
# zero would mean that the logs do not record them.
mutating_calls() {
  cat "$WORK"/ops*/dockerd.log | grep -cE 'Calling (POST|PUT|DELETE) ' || abort "cannot count the API calls"
}

member_serves() { at_switch "$harness/python/zookeeper_client.py" "$(address_of "$1")" 2181 srvr; }

# Prints the leader's host. Waits until there is exactly one, because an election may be in progress.
leader() {
  wait_for 60 "a leader" one_leads
  printf '%s\n' "$leads"
}

one_leads() { # sets `leads`
  leads=$(for host in "${machines[@]}"; do
    if [[ $(member_serves "$host" 2>/dev/null) == *"Mode: leader"* ]]; then echo "$host"; fi
  done)
  [[ $leads =~ ^ops[0-9]+$ ]]
}

# Prints a host that is not the leader, and so can be updated first.
follower() { printf '%s\n' "${machines[@]}" | grep -vxF "$(leader)" | head -n 1; }

# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with deploy-compose.sh and its other parts
# Measures one run of one tool, and prints the results of all.

declare -A port_of=() # where the client reaches each tool's service
versions=()           # of the tools
results=$WORK/results.tsv
failures_with_herdc=$WORK/failures
read -r load_at_start _ </proc/loadavg

# run_tool TOOL ACTION: prints the tool's output if it fails.
run_tool() {
  counted "run_$1" "$2" </dev/null &>>"$WORK/$1-$job-$run.log" & # in the background, so that `set -e` applies
  wait $! || fail "$1, $job: $(tail -n 40 "$WORK/$1-$job-$run.log")"
}

# cpu_ms CGROUP…
cpu_ms() { awk '$1 == "usage_usec" { sum += $2 } END { printf "%d\n", sum / 1000 }' "${@/%//cpu.stat}"; }

now_ms() { echo "$((${EPOCHREALTIME/./} / 1000))"; }

# Succeeds if all machines together use less than a fifth of a CPU, so the previous run has left no work behind.
is_quiet() {
  local before
  before=$(cpu_ms "$cgroup" "$cgroup"-*)
  sleep 0.2
  (($(cpu_ms "$cgroup" "$cgroup"-*) - before < 40))
}

# --- The clients: one for each host, with ten requests per second ---

clients=() client_logs=()

has_received() { [[ $(tail -n 1 "$1") == *" new $2"* ]]; } # LOG PAGE

start_clients() { # TOOL
  local address
  for address in $(addresses_for "$1"); do
    client_logs+=("$(mktemp --tmpdir="$WORK" requests-XXXXXX.log)")
    start client nsenter --net="$switch" "$harness/python/clients.py" poll "${client_logs[-1]}" \
      "$address:${port_of[$1]}" example.com
    clients+=("$started")
  done
  await_page "$1-"
}

await_page() { # PREFIX
  local file
  for file in "${client_logs[@]}"; do
    wait_for 20 "the page $1 on each host" has_received "$file" "$1"
  done
}

# stop_clients TOOL: fails unless each host serves the new version. Writes the clients' records to $requests.
stop_clients() {
  await_page "$(page_of "$1")"
  kill "${clients[@]}"
  wait "${clients[@]}"
  mkdir -p "${requests%/*}"
  sort --numeric-sort --key=2 "${client_logs[@]}" >"$requests"
  clients=() client_logs=()
}

# --- A run ---

# measure JOB TOOL: appends a line to $results, whose columns tables.py describes.
measure() {
  local tool=$2 hosts own_cgroups cpu began wall serves='' failed='' sent=''
  mapfile -t hosts < <(hosts_for "$tool")
  own_cgroups=("$cgroup" "${hosts[@]/#/$cgroup-}")
  close_shared_connections
  wait_for 60 "the machines to become idle" is_quiet
  if [[ -n $is_routed ]]; then start_clients "$tool"; fi

  cpu=$(cpu_ms "${own_cgroups[@]}") began=$(now_ms)
  run_tool "$tool" "$action"
  wall=$(($(now_ms) - began)) cpu=$(($(cpu_ms "${own_cgroups[@]}") - cpu))

  if [[ -n $is_routed ]]; then
    stop_clients "$tool"
    read -r serves failed sent < <(awk -v page="$(page_of "$tool")" -v began="$began" '
      $4 == page && !serves { serves = $2 * 1000 - began }
      $4 ~ /^-/ { ++failed }
      END { printf "%d %d %d\n", serves, failed, NR }' "$requests")
    if [[ $tool == herdc ]]; then
      awk -v job="$1" '$4 ~ /^-/ { print job, $0 }' "$requests" >>"$failures_with_herdc"
    fi
  fi
  printf '%s\t%s\t%s\t%s\t%s\t%s\t%s\n' "${label_of[$1]}" "$tool" "$wall" "$cpu" "$serves" "$failed" "$sent" \
    >>"$results"
  log "$1, $tool: $wall ms, $cpu ms of CPU time${serves:+, serves after $serves ms, $failed of $sent requests failed}"
}

print_results() {
  [[ -s $results ]] || return 0
  local engine=(docker version --format '{{.Server.Version}}')
  printf '\nPrograms: %s' "$("$HERDC" --version)"
  printf ', %s' "${versions[@]}"
  echo ", Docker $(on workstation "${engine[@]}") on the workstation and $(on "${peer_hosts[0]}" "${engine[@]}")" \
    "on the hosts"
  PYTHONPATH=$root/tests/bench python3 -B "${case_file%.sh}/tables.py" "$results" "$disks" "$load_at_start"
}

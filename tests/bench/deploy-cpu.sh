# Measures the CPU time of deployments to real hosts, on the workstation and on the hosts together, for three tools:
#
#   herdc     with an HTTP health check, and with a proxy on each host in the jobs `image-…`
#   floor     one `ssh HOST docker …` for each host, without a health check or a proxy
#   compose   Docker Compose over a shared SSH connection, with a health check and without a proxy
#
# In a job with one host, each tool has its own. A job with a new image includes its build and its transfer.

# "JOB TARGET", where TARGET is a multiple of the floor. A number in a name counts services, or hosts for `image`.
targets=('unchanged-1 5' 'status-1 5' 'first-10 3' 'unchanged-10 5' 'status-10 5' 'variable-10 3'
  'unchanged-30 5' 'status-30 5' 'image-1 4' 'image-3 4')
max_sleep_ms=2000 # for a new image
runs=${HERDC_BENCH_RUNS:-3}
tools=(herdc floor compose)
declare -A own_host=([herdc]=ops100 [floor]=ops110 [compose]=ops120)

[[ $runs =~ ^[1-9][0-9]*$ ]] || fail "the number of runs must be positive"
for job in ${HERDC_BENCH_JOBS-}; do
  [[ " ${targets[*]}" == *" $job "[0-9]* ]] || fail "unknown job $job; the jobs are ${targets[*]% *}"
done
cgroups=$(findmnt --noheadings --first-only --types cgroup2 --output TARGET) || skip "cgroup v2 is not mounted"
cgroup=$cgroups/${WORK##*/} # the workstation's; each server has this name with a suffix
compose=$("$root/tests/conda.sh" docker-compose)/docker-compose

# --- The machines ---

prepare_workstation() {
  local process namespace
  on workstation install /dev/stdin /usr/bin/docker-compose <"$compose"
  # The default key exchange of some versions of OpenSSH takes so long that it would hide the differences.
  printf '%s\n' 'User admin' 'KexAlgorithms curve25519-sha256' 'ControlMaster auto' 'ControlPath /run/ssh-%h' \
    'ControlPersist 1' >"$home/.ssh/config"
  mkdir -p "$cgroup/commands"
  namespace=$(readlink "/proc/${machine_pid[workstation]}/ns/pid")
  for process in /proc/[0-9]*; do
    if [[ $(readlink "$process/ns/pid") == "$namespace" ]]; then
      echo "${process#/proc/}" >"$cgroup/commands/cgroup.procs"
    fi
  done
}

# prepare_host HOST: installs Docker, and a `sleep` that logs its argument.
prepare_host() {
  on "$1" sh -ec 'apt-get update
    DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends docker.io docker-cli
    usermod --append --groups docker admin
    echo MaxSessions 200 >/etc/ssh/sshd_config.d/many.conf
    systemctl restart ssh' &>"$WORK/$1/apt.log"
  on "$1" install /dev/stdin /usr/local/bin/sleep <<'END'
#!/bin/sh
echo "$1" >>/run/sleeps
exec /usr/bin/sleep "$@"
END
}

# --- The project, for each tool ---

services=() host_count=1 is_routed='' version=0 setting=0

# hosts_for TOOL
hosts_for() {
  if ((host_count == 1)); then
    echo "${own_host[$1]}"
  else
    echo "${machines[@]}"
  fi
}

# new_image: each tool gets other contents, so that none finds the layers of another.
new_image() {
  local tool
  ((++version))
  for tool in "${tools[@]}"; do
    mkdir -p "$source/$tool"
    cp /usr/bin/busybox "$source/$tool/"
    echo "$tool $version" >"$source/$tool/index.html"
    printf '%s\n' 'FROM scratch' 'COPY busybox index.html /' 'CMD ["/busybox", "httpd", "-f", "-p", "8080"]' \
      >"$source/$tool/Dockerfile"
  done
}

print_herdc_source() {
  local name
  cat <<END
cluster e2e { domain = "test.example.com" }
machines ops {
  hosts = "ops[100..${machines[host_count - 1]#ops} step 10]", address = "$network.\(host.number)"
  ssh { user = "admin" }
}
image web {
  dockerfile = "herdc/Dockerfile", replication = "stateless", hermetic = true
  allow HERD6050 because "the benchmark copies the host's BusyBox"
}
END
  for name in "${services[@]}"; do
    echo "service $name { image = web, on = ops, memory = 32MiB, cpus = 0.5, init = true, env { SETTING = $setting }"
    echo '  ports { http = { listen = 8080, publish = false } }, health { path = "/" } }'
  done
  if [[ -n $is_routed ]]; then
    echo 'proxy edge { on = ops, route "example.com" { to = web1.ports.http, check = "/" } }'
  fi
}

print_compose_file() {
  local name
  echo 'services:'
  for name in "${services[@]}"; do
    cat <<END
  $name: { image: "compose:$version", init: true, mem_limit: 32m, cpus: 0.5, environment: { SETTING: $setting },
    healthcheck: { test: [CMD, /busybox, wget, -q, --spider, "http://127.0.0.1:8080/"],
      interval: 1h, start_period: 30s, start_interval: 1s } }
END
  done
}

write_projects() {
  print_herdc_source >"$source/cluster.herd"
  print_compose_file >"$home/compose.yaml"
}

# print_command TOOL ACTION: prints the workstation's command for `unchanged`, `status`, `variable`, `first` or `image`.
print_command() {
  local tool=$1 action=$2 host ssh input='' load=''
  local names=("${services[@]/#/floor-}")
  local run="docker run --detach --init --memory 32m --cpus 0.5 --env SETTING=$setting --name \$name floor:$version"
  case $tool:$action in
    herdc:status) echo 'herdc status' && return ;;
    herdc:unchanged) echo "herdc deploy --yes | grep '^No changes'" && return ;;
    herdc:*) echo "herdc deploy --yes --prune | grep '^Deployed'" && return ;;
    *:first | *:image)
      echo "docker build --tag $tool:$version $tool"
      input="docker save $tool:$version |" load='docker load &&'
      ;;
  esac

  for host in $(hosts_for "$tool"); do
    host=$(address_of "$host")
    ssh="ssh -o ControlPath=none $host"
    case $tool:$action in
      floor:status) echo "$ssh docker ps" ;;
      floor:unchanged) echo "$ssh docker inspect ${names[*]}" ;;
      floor:first) echo "$input $ssh '$load for name in ${names[*]}; do $run || exit; done'" ;;
      floor:*) echo "$input $ssh '$load docker rm -f ${names[*]} && for name in ${names[*]}; do $run || exit; done'" ;;
      compose:status) echo "docker-compose --host ssh://$host --file ~/compose.yaml ps" ;;
      compose:*) echo "${input:+$input ssh $host $load} docker-compose --host ssh://$host --file ~/compose.yaml" \
        'up --detach --wait --remove-orphans' ;;
    esac
  done
}

# run_tool TOOL ACTION
run_tool() (
  echo "$BASHPID" >"$cgroup/commands/cgroup.procs"
  on workstation bash -eo pipefail -c "$(print_command "$@")" </dev/null &>"$WORK/tool.log" ||
    fail "$*: $(tail -n 30 "$WORK/tool.log")"
)

# --- Measuring ---

# cpu_ms CGROUP...
cpu_ms() { awk '$1 == "usage_usec" { sum += $2 } END { printf "%d\n", sum / 1000 }' "${@/%//cpu.stat}"; }

# measure TOOL ACTION: prints "TOTAL WORKSTATION SLEEP", in milliseconds.
measure() {
  local host total workstation
  local -a hosts
  read -r -a hosts < <(hosts_for "$1")
  for host in "${hosts[@]}"; do
    on "$host" truncate --size=0 /run/sleeps
  done
  total=$(cpu_ms "$cgroup" "${hosts[@]/#/$cgroup-}") workstation=$(cpu_ms "$cgroup")
  run_tool "$@"
  total=$(($(cpu_ms "$cgroup" "${hosts[@]/#/$cgroup-}") - total)) workstation=$(($(cpu_ms "$cgroup") - workstation))
  for host in "${hosts[@]}"; do
    on "$host" cat /run/sleeps
  done | awk -v cpu="$total $workstation" '{ sum += $1 } END { printf "%s %d\n", cpu, sum * 1000 }'
}

# set_up_services COUNT: makes each tool run that many services. It is not measured.
set_up_services() {
  local state="$1 $host_count $is_routed" host
  [[ $state != "${present_state-}" ]] || return 0
  present_state=$state
  mapfile -t services < <(seq --format web%g "$1")
  write_projects
  cp "$images/built.json" "$tree/images/" # so that the image of the proxy is not built again
  deploy --prune
  for host in $(hosts_for floor); do
    on "$host" sh -c 'docker ps --all --quiet --filter name=floor- | xargs -r docker rm --force' >/dev/null
  done
  if (($1 == 0)); then
    on "${own_host[compose]}" sh -c 'docker ps --all --quiet | xargs -r docker rm --force' >/dev/null
  else
    run_tool floor first
    run_tool compose first
  fi
}

# begin_run ACTION COUNT: makes the change that the tools then apply.
begin_run() {
  local action=$1 count=$2
  case $action in
    first)
      set_up_services 0
      mapfile -t services < <(seq --format web%g "$count")
      present_state="$count $host_count $is_routed"
      new_image
      ;;
    image)
      host_count=$count is_routed=yes
      set_up_services 1
      new_image
      ;;
    variable) set_up_services "$count" && ((++setting)) ;;
    *) set_up_services "$count" ;;
  esac
  write_projects
}

median() { sort --numeric-sort "$WORK/$1.times" | sed -n "$(((runs + 1) / 2))p"; } # TOOL

# run_job JOB TARGET: reports the run of each tool that has the median CPU time.
run_job() {
  local job=$1 target=$2 run tool herdc workstation slept floor compose tenths
  rm -f "$WORK"/*.times
  for ((run = 0; run < runs; ++run)); do
    begin_run "${job%-*}" "${job#*-}"
    for tool in "${tools[@]}"; do
      measure "$tool" "${job%-*}" >>"$WORK/$tool.times"
    done
  done

  read -r herdc workstation slept < <(median herdc)
  read -r floor _ < <(median floor)
  read -r compose _ < <(median compose)
  tenths=$(((10 * herdc + floor / 2) / floor))
  report "$job: floor $floor ms, Compose $compose ms, herdc $herdc ms ($workstation on the workstation)," \
    "$((tenths / 10)).$((tenths % 10)) times the floor (target: $target), $slept ms of sleep"
  if ((herdc > target * floor)) || [[ $job == image-* && $slept -gt $max_sleep_ms ]]; then
    misses+=("$job")
  fi
}

start_machines
rm -r "${source:?}"/{web,web.vault}
prepare_workstation
for host in "${machines[@]}"; do
  prepare_host "$host"
done
new_image

misses=()
for entry in "${targets[@]}"; do
  if [[ -z ${HERDC_BENCH_JOBS-} || " $HERDC_BENCH_JOBS " == *" ${entry% *} "* ]]; then
    run_job "${entry% *}" "${entry#* }"
  fi
done
((${#misses[@]} == 0)) || fail "these jobs miss their targets: ${misses[*]}"

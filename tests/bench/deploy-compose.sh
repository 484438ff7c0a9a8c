# Measures deployments to real hosts: the wall time, and the CPU time of the workstation and the hosts together, less
# what they use when idle. There are three tools:
#
#   herdc     with an HTTP health check, and with a proxy on each host in the jobs `image-…` and `large-…`
#   floor     one `ssh HOST docker …` for each host, without a health check or a proxy
#   compose   Docker Compose over a shared SSH connection, with a health check and without a proxy
#
# In a job with one host, each tool has its own. A job with a new image includes its build and its transfer. The image
# of `large-1` also has an unchanged file of 100 MB. With several hosts, the port is published, as in the starter.
# The services have `ready = 0s`, because neither of the other tools watches a container once it is healthy.

# A number in the name of a job counts services, or hosts for a new image.
all_jobs=(unchanged-1 first-10 unchanged-10 status-10 variable-10 image-1 large-1 image-3)
idle_seconds=5 # the time for which the idle machines are measured
runs=${HERDC_BENCH_RUNS:-3}
tools=(herdc floor compose)
declare -A own_host=([herdc]=ops100 [floor]=ops110 [compose]=ops120)

[[ $runs =~ ^[1-9][0-9]*$ ]] || fail "the number of runs must be positive"
for job in ${HERDC_BENCH_JOBS-}; do
  [[ " ${all_jobs[*]} " == *" $job "* ]] || fail "unknown job $job; the jobs are ${all_jobs[*]}"
done
cgroups=$(findmnt --noheadings --first-only --types cgroup2 --output TARGET) || skip "cgroup v2 is not mounted"
cgroup=$cgroups/${WORK##*/} # the workstation's; each server has this name with a suffix
compose=$("$harness/conda.sh" docker-compose)/docker-compose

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

# prepare_host HOST: installs Docker.
prepare_host() {
  on "$1" sh -ec 'apt-get update
    DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends docker.io docker-cli
    usermod --append --groups docker admin
    echo MaxSessions 200 >/etc/ssh/sshd_config.d/many.conf
    systemctl restart ssh' &>"$WORK/$1/apt.log"
}

# --- The project, for each tool ---

services=() host_count=1 is_routed='' is_large='' version=0 setting=0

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
    if [[ -z $is_large ]]; then
      : >"$source/$tool/large"
    elif [[ ! -s $source/$tool/large ]]; then
      head --bytes=100M /dev/urandom >"$source/$tool/large"
    fi
    printf '%s\n' 'FROM scratch' 'COPY large /' 'COPY busybox index.html /' \
      'CMD ["/busybox", "httpd", "-f", "-p", "8080"]' >"$source/$tool/Dockerfile"
  done
}

print_herdc_source() {
  local name port='{ listen = 8080, publish = false }'
  if ((host_count > 1)); then
    port=8080
  fi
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
    echo "  ports { http = $port }, health { path = \"/\" }, ready = 0s }"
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

# print_command TOOL ACTION: prints the workstation's command for a job, whose name starts with ACTION.
print_command() {
  local tool=$1 action=$2 host ssh input='' load=''
  local names=("${services[@]/#/floor-}")
  local run="docker run --detach --init --memory 32m --cpus 0.5 --env SETTING=$setting --name \$name floor:$version"
  case $tool:$action in
    herdc:status) echo 'herdc status' && return ;;
    herdc:unchanged) echo "herdc deploy --yes | grep '^No changes'" && return ;;
    herdc:*) echo "herdc deploy --yes --prune | grep '^Deployed'" && return ;;
    *:first | *:image | *:large)
      echo "DOCKER_BUILDKIT=1 docker build --tag $tool:$version $tool"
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

now_ms() { echo "$((${EPOCHREALTIME/./} / 1000))"; }

# measure TOOL ACTION: appends the milliseconds to $WORK/TOOL.wall and $WORK/TOOL.cpu.
measure() {
  local tool=$1 idle started cpu wall
  local -a hosts own_cgroups
  read -r -a hosts < <(hosts_for "$tool")
  own_cgroups=("$cgroup" "${hosts[@]/#/$cgroup-}")
  sleep "$idle_seconds" # for what the previous job has started
  idle=$(cpu_ms "${own_cgroups[@]}")
  sleep "$idle_seconds"
  idle=$(($(cpu_ms "${own_cgroups[@]}") - idle))

  cpu=$(cpu_ms "${own_cgroups[@]}") started=$(now_ms)
  run_tool "$@"
  wall=$(($(now_ms) - started))
  echo "$wall" >>"$WORK/$tool.wall"
  echo "$(($(cpu_ms "${own_cgroups[@]}") - cpu - idle * wall / (1000 * idle_seconds)))" >>"$WORK/$tool.cpu"
}

# set_up_services COUNT: makes each tool run that many services. It is not measured.
set_up_services() {
  local state="$1 $host_count $is_routed $is_large" host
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
      present_state="$count $host_count $is_routed $is_large"
      new_image
      ;;
    image | large)
      host_count=$count is_routed=yes
      if [[ $action == large ]]; then
        is_large=yes
      else
        is_large=''
      fi
      new_image
      set_up_services 1
      new_image
      ;;
    variable) set_up_services "$count" && ((++setting)) ;;
    *) set_up_services "$count" ;;
  esac
  write_projects
}

median() { sort --numeric-sort "$WORK/$1" | sed -n "$(((runs + 1) / 2))p"; } # FILE

# run_job JOB: reports the median times of each tool.
run_job() {
  local job=$1 run tool kind herdc compose
  rm -f "$WORK"/*.wall "$WORK"/*.cpu
  for ((run = 0; run < runs; ++run)); do
    begin_run "${job%-*}" "${job#*-}"
    for tool in "${tools[@]}"; do
      measure "$tool" "${job%-*}"
    done
  done

  for kind in wall cpu; do
    herdc=$(median "herdc.$kind") compose=$(median "compose.$kind")
    report "$job, $kind time: floor $(median "floor.$kind") ms, Compose $compose ms, herdc $herdc ms," \
      "$((100 * herdc / compose))% of Compose"
  done
}

start_machines
rm -r "${source:?}"/{web,web.vault}
prepare_workstation
for host in "${machines[@]}"; do
  prepare_host "$host"
done
new_image

for job in "${all_jobs[@]}"; do
  if [[ -z ${HERDC_BENCH_JOBS-} || " $HERDC_BENCH_JOBS " == *" $job "* ]]; then
    run_job "$job"
  fi
done

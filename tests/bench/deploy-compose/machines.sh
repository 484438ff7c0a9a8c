# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with deploy-compose.sh and its other parts
# The workstation, the hosts and the registry, each in a cgroup that counts its CPU time.

cgroups=$(findmnt --noheadings --first-only --types cgroup2 --output TARGET) || skip "cgroup v2 is not mounted"
cgroup=$cgroups/${WORK##*/} # the workstation's; each server has this name with a suffix

# herdc has the hosts in $machines to itself, because it manages their firewall and Docker's settings.
peer_hosts=(ops130 ops140 ops150)

# All tools use this registry in the jobs that have one. Like a hosted registry, it requires TLS and a login.
registry_address=$network.1:5443
registry_password=benchmark

# hosts_for TOOL: prints the tool's hosts in the current job.
hosts_for() {
  if [[ $1 == herdc ]]; then
    printf '%s\n' "${machines[@]:0:host_count}"
  else
    printf '%s\n' "${peer_hosts[@]:0:host_count}"
  fi
}

addresses_for() { # TOOL
  local host
  for host in $(hosts_for "$1"); do
    printf '%s\n' "$(address_of "$host")"
  done
}

# counted COMMAND…: runs a command in the workstation's cgroup.
counted() (
  echo "$BASHPID" >"$cgroup/commands/cgroup.procs"
  "$@"
)

# for_each_at_once FUNCTION ARGUMENT…: calls the function with each argument, and fails if any call does.
for_each_at_once() {
  local argument process processes=()
  for argument in "${@:2}"; do
    "$1" "$argument" &
    processes+=($!)
  done
  for process in "${processes[@]}"; do
    wait "$process"
  done
}

prepare_workstation() {
  local process namespace
  # The default key exchange of some versions of OpenSSH takes so long that it would hide the differences.
  printf '%s\n' 'User admin' 'KexAlgorithms curve25519-sha256' >"$home/.ssh/config"
  mkdir -p "$cgroup/commands"
  namespace=$(readlink "/proc/${machine_pid[workstation]}/ns/pid")
  for process in /proc/[0-9]*; do
    if [[ $(readlink "$process/ns/pid") == "$namespace" ]]; then
      echo "${process#/proc/}" >"$cgroup/commands/cgroup.procs"
    fi
  done
}

# prepare_peer_host HOST: installs Docker, which herdc does by itself on its hosts.
prepare_peer_host() {
  on "$1" sh -ec 'apt-get update
    DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends docker.io docker-cli
    usermod --append --groups docker admin
    echo MaxSessions 200 >/etc/ssh/sshd_config.d/many.conf
    systemctl restart ssh' &>"$WORK/$1/apt.log" || fail "cannot install Docker on $1: $(tail "$WORK/$1/apt.log")"
}

start_registry() {
  local host certificate=$WORK/registry.crt key=$WORK/registry.key
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=registry \
    -addext "subjectAltName=IP:${registry_address%:*}" -keyout "$key" -out "$certificate" 2>/dev/null
  start registry counted at_switch docker-registry serve "$(private_registry "$registry_address" "$disks/registry" \
    "$registry_password" "tls: { certificate: $certificate, key: $key }")"
  for host in workstation "${machines[@]}" "${peer_hosts[@]}"; do
    on "$host" install -D -m 0644 /dev/stdin "/etc/docker/certs.d/$registry_address/ca.crt" <"$certificate"
  done
  wait_for 20 "the registry" at_switch curl --silent --cacert "$certificate" "https://$registry_address/v2/"
}

# Starts only as many hosts as the selected jobs need.
start_benchmark_machines() {
  local job host count=1
  for job in "${selected_jobs[@]}"; do
    if [[ ${settings_of[$job]} =~ host_count=([0-9]+) ]] && ((BASH_REMATCH[1] > count)); then
      count=${BASH_REMATCH[1]}
    fi
  done
  machines=("${machines[@]:0:count}") peer_hosts=("${peer_hosts[@]:0:count}")

  workstation_bridge='' start_machines # a RUN step needs Docker's default network, unless the tool disables it
  rm -r "${source:?}"/{web,web.vault}
  prepare_workstation
  for host in "${peer_hosts[@]}"; do
    new_server "$host" blank
  done
  for_each_at_once prepare_peer_host "${peer_hosts[@]}"
  start_registry
  log "the other tools' hosts and the registry are up"
}

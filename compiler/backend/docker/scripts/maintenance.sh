# shellcheck shell=bash
# --- Draining and rebooting hosts ---
#
# A drained host has a marker file. Each proxy has a list of the drained hosts, which it also applies when it starts or
# reloads, and which keepalived reads.

readonly drained_marker=$owners/$deployment/drained rebooting_marker=/run/herd/$deployment.rebooting

mark() { # drained|serving
  if [[ $1 == drained ]]; then claim && write_record "$deployment/drained"; else rm -f -- "$drained_marker" && sync -- "${drained_marker%/*}"; fi
}

list_excluded() { grep -sxE '[A-Za-z0-9.-]+' "$state_root/data/$1/drained" || true; } # PROXY

# The proxy's user owns the directory, so the file is written elsewhere.
write_excluded() { # PROXY HOST...
  local IFS=$'\n'
  write_durably "$state_root/data/.$1.drained" 0644 "${*:2}" && mv -T -- "$state_root/data/"{".$1.drained","$1/drained"}
}

holds_address() { [[ -n $(ip -o address show to "$1/32") ]]; }
lacks_address() { ! holds_address "$1"; }

has_one_worker() { # PROXY
  [[ $(docker exec --interactive "$1" socat -t 5 - UNIX-CONNECT:/run/haproxy/master.sock <<<'show proc' | grep -cE '^[0-9]+ +worker') == 1 ]]
}

# Moves the virtual IP address without breaking a request. New connections are ignored, so that their clients try again
# and reach the next host, while a reload ends the existing ones after their last response.
release_address() ( # PROXY ADDRESS HOST...
  rule=(PREROUTING --table mangle --destination "$2" --protocol tcp --syn --jump DROP)
  if is_running "$1" && iptables --wait --insert "${rule[@]}"; then
    trap 'iptables --wait --delete "${rule[@]}"' EXIT
    docker exec "$1" /bin/sh -c 'kill -s USR2 1'
    sleep 0.5
    wait_until 3 has_one_worker "$1" || true
  fi
  write_excluded "$1" "${@:3}"
  docker exec "$1-address" keepalived-start check || true
  wait_until 15 lacks_address "$2" || die "$failed" "this host still holds $2; deploy $1-address first"
)

# Prints the servers of a proxy that draining affects. No other host could take the requests of a leader or of a private port.
drainable_servers() { # PROXY
  awk -v proxy="$1" '/^[a-z]/ { backend = $2; has_leader = 0 } $1 == "http-check" && $NF == "elected_time" { has_leader = 1 }
    $1 == "server" && !has_leader && $2 !~ /(^|:)local$/ { print proxy "/" backend "/" $2 }' "$state_root/config/$1/$1.cfg"
}

is_last_server() { [[ $(list_servers "$1" | awk '$3 == "UP" { print $1 }') == "$1" ]]; } # SERVER

# exclude SECONDS PROXY VIRTUAL_ADDRESS HOST...: makes the HOSTs the drained ones of a proxy. The others return once
# they pass its health checks. VIRTUAL_ADDRESS may be empty.
exclude() {
  local before server
  local -a leaving=() kept=()
  [[ -d $state_root/data/$2 ]] || return 0
  before=$(list_excluded "$2" | tr '\n' ' ')
  if [[ -n $3 && " ${*:4} " == *" $host "* ]] && holds_address "$3"; then release_address "${@:2}"; fi
  write_excluded "$2" "${@:4}"
  is_running "$2" || return 0
  resume 0 || true
  for server in $(drainable_servers "$2"); do
    if [[ " ${*:4} " != *" ${server##*[/:]} "* ]]; then
      [[ " $before" != *" ${server##*[/:]} "* || $(state_of "$server") != *MAINT* ]] || echo "$server" >>"$drained_file"
    elif is_last_server "$server"; then
      kept+=("route ${server%/*} still uses ${server##*[/:]}, because it has no other healthy server")
    else
      set_server "$server" 'state maint'
      leaving+=("$server")
    fi
  done
  await_idle "${leaving[@]}"
  recheck ''
  report_list notes "${kept[@]}"
  print_report routes "$2"
  resume "$1"
}

# Upgrades all packages. Those of Docker are held again afterwards, and other holds, such as that of Mesos, stay.
upgrade_packages() (
  mapfile -t held < <(apt-mark showhold | grep -xE 'docker\.io|docker-cli|containerd|runc')
  trap '((${#held[@]} == 0)) || apt-mark hold "${held[@]}"' EXIT
  ((${#held[@]} == 0)) || apt-mark unhold "${held[@]}" || exit
  apt-get update --error-on=any && DEBIAN_FRONTEND=noninteractive apt-get upgrade --yes --with-new-pkgs \
    --option=DPkg::Lock::Timeout=300 --option=Dpkg::Options::=--force-confdef --option=Dpkg::Options::=--force-confold
)

# The delay lets the caller receive the result.
shut_down() { # reboot|kexec
  touch -- "$rebooting_marker"
  systemd-run --quiet --on-active=2 --timer-property=AccuracySec=1s --setenv=SYSTEMCTL_SKIP_AUTO_KEXEC=1 systemctl "$1"
}

reboot() { # [--upgrade]
  [[ -d /run/systemd/system ]] || die "$could_not_run" "systemd is not running, so the services would not be checked at boot"
  [[ -z ${1-} ]] || capture as_log upgrade_packages
  shut_down reboot
}

# Exits with status 3 until the host has rebooted, and its boot unit has finished. Takes the lock again.
rebooted() { # OWNER [--reinstalled]
  [[ ! -e $rebooting_marker ]] || die "$waiting" "the host has not rebooted yet"
  lock "$1" ''
  [[ ! $(systemctl list-jobs --no-legend) =~ \ (herd-"$deployment"-|docker\.service) ]] || die "$waiting" "the services are starting"
  [[ -z ${2-} || ! -e $staging ]] || die "$failed" "the previous system is running again; the installer's console has shown why"
}

# --- The history of commands ---
#
# `log` has one JSON line for the start or the end of each command. The other files are the sources of deployments, named
# after their digests.

readonly kept_lines=2000 kept_sources=30

# Appends the file `entry`, and stores the file `sources`. Does nothing before this deployment owns the host.
log_command() (
  directory=$owners/$deployment/commands
  [[ -s $work/entry ]] && owns || exit 0
  umask 077
  lock_owners
  mkdir -p -- "$directory" || exit
  if [[ -s $work/sources ]]; then
    read -r digest _ < <(sha256sum <"$work/sources")
    cp -- "$work/sources" "$directory/new" && mv -T -- "$directory/new" "$directory/$digest" || exit
    find "$directory" -type f -name '????????*' -printf '%T@ %p\n' | sort -rn | tail -n "+$((kept_sources + 1))" | cut -d ' ' -f 2- | xargs -r rm -f --
  fi
  list_of "$directory/log" "$work/entry" | tail -n "$kept_lines" >"$directory/new" && sync -- "$directory"/* &&
    mv -T -- "$directory/new" "$directory/log"
)

# read_log [DIGEST]: prints the log, or the sources with that digest.
read_log() {
  [[ ${1-0} =~ ^[0-9a-f]+$ ]] || die "$could_not_run" "invalid digest"
  list_of "$owners/$deployment/commands/${1-log}" >&"$report_fd"
}

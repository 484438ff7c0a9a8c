#!/usr/bin/env bats
# machines/GROUP/prepare.sh; see docs/reference/scripts.md.
# shellcheck disable=SC2016,SC2030,SC2031,SC2154
load harness

hosts=$HERD_ROOT/etc/hosts
daemon=$HERD_ROOT/etc/docker/daemon.json
grub=$HERD_ROOT/etc/default/grub
units=$HERD_ROOT/etc/systemd/system
limits='"log-opts":{"max-size":"10m","max-file":"3"}'

# $FAKE/packages has the output of dpkg-query.
default_stubs='
  dpkg-query() { echo "$(<"$FAKE/packages")"; }
  apt-get() { log_call apt-get "$@"; }
  apt-cache() { [[ $2 != docker-cli ]] && echo "Package: $2"; }
  apt-mark() { log_call apt-mark "$@"; }
  dockerd() { :; }
  kill() { log_call kill "$@"; }
'

setup() {
  new_host
  mkdir -p "$GENERATED/machines/ops" "$HERD_ROOT"/{etc/docker,etc/default,run,proc/77,sys/fs/cgroup}
  echo "$default_stubs" >"$FAKE/stubs"
  echo 'chrony ii' >"$FAKE/packages"
  stub chronyc '[[ -n ${OFFSET-} ]] && echo "System time  : $OFFSET seconds"'
}

# write_prepare [SETTINGS]
write_prepare() {
  : >"$HERD_ROOT/sys/fs/cgroup/cgroup.controllers"
  write_file "$GENERATED/machines/ops/prepare.sh" 'set -euo pipefail' 'source "$GENERATED/runtime/import.sh"' \
    'import prepare/main' 'group=ops declared_architecture=$architecture' "${1-}" 'prepare_main "$@"'
}

# prepare_as UID [ARG...]
prepare_as() { run_script_as "$1" machines/ops/prepare.sh "${@:2}"; }

# start_dockerd [FLAG...]
start_dockerd() {
  printf 77 >"$HERD_ROOT/run/docker.pid"
  printf '%s\0' dockerd "$@" >"$HERD_ROOT/proc/77/cmdline"
}

# --- The whole script ---

@test "the ports of the tasks are restricted, except that of SSH, until the source opens them" {
  local rules=$HERD_ROOT/etc/herd/firewall/shop.agent.tasks.rules
  stub sshd 'printf "listenaddress %s\n" "[::]:22222" 0.0.0.0:22222 0.0.0.0:22'
  write_prepare 'task_clients=(cluster network:back) task_ports=1; task_ports_of[ops1]="80 20000:32000"'
  prepare_as 0
  assert_status 0
  assert_equal '4 -A HERD-INPUT -p tcp --dport 22222 -j RETURN' "$(head -n 1 "$rules")"
  grep -q -- 'HERD-INPUT -p udp --dport 80 -j DROP' "$FAKE/iptables"
  grep -q -- '--ctorigdstport 20000:32000 -s 10\.0\.0\.' "$FAKE/iptables"
  assert_equal 2 "$(grep -c -- '^4 -A HERD-INPUT -p tcp --dport 80 -i br-herd-' "$rules")"

  write_prepare ''
  prepare_as 0
  assert_output 'tasks_allow_from: all'
  [[ ! -e $rules ]]
}

@test "a dry run changes nothing, a real one prepares the host, and the next one keeps it" {
  local rules=$HERD_ROOT/etc/herd/firewall/shop.agent.port.rules
  write_prepare 'directories=("$HERD_ROOT/disk/two words") boot_unit=herd-shop-ops.service
    agent_clients=(10.9.0.0/16 cluster) agent_units=agent@ agent_port=5051; agent_port_of[ops1]=5052'
  write_file "$GENERATED/machines/ops/herd-shop-ops.service" '[Unit]'
  mkdir -p "$HERD_ROOT/run/systemd/system"
  stub systemctl '[[ $1 != enable ]] || : >"$FAKE/on.$3"; [[ $1 != is-enabled || -e $FAKE/on.$3 ]]'

  cp -a "$HERD_ROOT" "$FAKE/before"
  prepare_as 1000 --dry-run --json
  assert_status 0
  assert_output '{"kind":"setup","resource":"ops","action":"update","changes":["update in place: the hosts of shop' \
    'ops1: update in place: allow_from of the agent: 10.9.0.0/16 cluster' 'add: the unit herd-shop-ops.service'
  diff -r "$FAKE/before" "$HERD_ROOT"

  prepare_as 0
  assert_status 0
  assert_file "$HERD_ROOT/var/lib/herd/owners/shop/history" 'shop ops1 shop::ID'
  [[ -d "$HERD_ROOT/disk/two words" && $HERD_ROOT/var/lib/herd/tree/shop -ef $GENERATED ]]
  assert_file "$units/herd-shop-ops.service" '[Unit]'
  assert_called 'systemctl restart herd-shop.watcher.service'
  assert_called 'systemctl enable --quiet herd-shop-ops.service'
  grep -q -- '--dport 5052 -s 10.9.0.0/16 -j RETURN' "$rules"
  grep -q -- '--dport 5052 .*10\.0\.0\.' "$FAKE/iptables"
  grep -q '^ExecStartPre=' "$units/agent@.service.d/herd-firewall.conf"

  prepare_as 0 --dry-run --json
  assert_equal '{"kind":"setup","resource":"ops","action":"keep"}' "$stdout"
  assert_equal 'ops1: keep' "$stderr"
  assert_equal "$(printf 'docker info --format {{.%s}}\n' LiveRestoreEnabled DockerRootDir)" "$(calls 'docker *')"

  run_bash prepare/firewall 'set_host ops1; first_name=shop; activate_firewall() { :; }; prepare_firewall'
  assert_output 'allow_from of the agent: all'
  refute_file "$rules"
}

@test "a host without services gets the unit that restores its firewall rules" {
  write_prepare ''
  mkdir -p "$HERD_ROOT/run/systemd/system"
  prepare_as 0
  grep -qx "ExecStart=.*/tree/shop/machines/ops/prepare.sh --watch-firewall" "$units/herd-shop.firewall.service"
  assert_called 'systemctl restart herd-shop.firewall.service'
}

check_exit() { # UID SETTINGS ARGS STATUS MESSAGE
  write_prepare "$2"
  # shellcheck disable=SC2086 # the cell has several words
  prepare_as "$1" $3
  assert_status "$4"
  assert_output "$5"
}

@test "exit statuses" {
  each_row check_exit <<'END'
    1000 |                            | --help   | 0 | run the containers of cluster shop
    0    |                            | web      | 2 | unknown option web; see --help
    1000 |                            |          | 2 | run this script as root
    0    | declared_architecture=mips |          | 2 | but the `architecture` of ops is mips
    0    | directories=(/dev/null)    | --json   | 3 | "waiting":"a manual step is required"
END
}

@test "the host of another project is refused until it is taken over" {
  local history=$HERD_ROOT/var/lib/herd/owners/shop/history
  write_prepare
  write_file "$history" 'shop ops1 shop::OTHER'
  prepare_as 0 --docker
  assert_status 2

  prepare_as 0 --take-over
  assert_status 0
  assert_file "$history" $'shop ops1 shop::OTHER\nshop ops1 shop::ID'
  assert_file "$hosts" '127.0.0.1 localhost'
}

# --- /etc/hosts ---

run_hosts_file() { run_bash prepare/hosts_file 'load_project; use_hosts_of ops; prepare_hosts_file'; }

check_block() { # HOSTS_CONF LINES
  echo "$1" >"$GENERATED/hosts.conf"
  run_bash prepare/hosts_file 'load_project; use_hosts_of a; find_desired_block; IFS=,; echo "${desired_block[*]}"'
  assert_equal "# herd begin shop,$2,# herd end shop" "$stdout"
}

@test "each host with an address has a line, with its short name if that is unique" {
  each_row check_block <<'END'
    cluster_domain=d.org; hosts_of a z y.net at 1 2         | 1 z.d.org z,2 y.net y
    hosts_of a x.one x.two y y.net at 1 2 3 4               | 1 x.one,2 x.two,3 y,4 y.net
    hosts_of a x.one at 1; hosts_of b x x.two at            | 1 x.one x
END
}

check_hosts_file() { # BEFORE AFTER; `B` stands for the block
  local block='# herd begin shop\n10.0.0.1 ops1.d.org ops1\n# herd end shop' expected
  printf %b "${1//B/"$block"}" >"$hosts"
  run_hosts_file
  assert_status 0
  printf -v expected %b "${2//B/"$block"}"
  assert_file "$hosts" "$expected"
  if [[ $1 == "$2" ]]; then
    assert_equal '' "$output"
  fi
}

@test "the block is kept in place, and loopback entries lose the names of hosts" {
  echo 'cluster_domain=d.org; hosts_of ops ops1 at 10.0.0.1' >"$GENERATED/hosts.conf"
  each_row check_hosts_file <<'END'
    a\n# herd begin shop\nold\n# herd end shop\nb | a\nB\nb
    B\na\nB                                       | B\na
    127.0.1.1\tOPS1 ops1.d.org                    | B\n# herd: was 127.0.1.1\tOPS1 ops1.d.org
    B\n::1 localhost ops1 # x                     | B\n::1 localhost # herd: was ::1 localhost ops1 # x
    B\n127.0.0.1 ops10 # ops1\n10.1.1.1 ops1      | B\n127.0.0.1 ops10 # ops1\n10.1.1.1 ops1
END
}

@test "a change of /etc/hosts reaches the containers and the firewall, and a damaged file is left alone" {
  local copy=$HERD_ROOT/var/lib/herd/hosts/web
  write_file "$copy" '# Written by herdc.' '# The rest is the /etc/hosts of the host.' old
  write_file "$HERD_ROOT/etc/herd/firewall/db.rules" '@shop -A HERD-INPUT'
  write_file "$HERD_ROOT/run/herd/firewall.loaded" loaded
  run_hosts_file
  grep -qx '10.0.0.3 ops3' "$copy"
  refute_file "$HERD_ROOT/run/herd/firewall.loaded"

  write_file "$hosts" '# herd begin shop' '10.1.1.1 mine'
  run_hosts_file
  assert_status 2
  assert_file "$hosts" $'# herd begin shop\n10.1.1.1 mine'
}

@test "the firewall forgets the connections of a deleted host, but not those of a retired one" {
  stub conntrack
  write_file "$hosts" '# herd begin shop' '10.0.0.'{2,4,5}' name' '# retired 10.0.0.6' '# herd end shop'
  echo 'retired_addresses+=(10.0.0.4)' >>"$GENERATED/hosts.conf"
  run_bash prepare/firewall 'load_project; use_hosts_of ops; prepare_hosts_file; forget_evicted_connections'
  grep -qx '# retired 10.0.0.4' "$hosts"
  assert_called 'conntrack --delete --src 10.0.0.5'
  assert_called 'conntrack --delete --src 10.0.0.6'
  refute_called 'conntrack * 10.0.0.[24]'
}

@test "an eviction installs conntrack, and says so if the connections stay open" {
  write_file "$hosts" '# herd begin shop' '10.0.0.'{2,5}' name' '# herd end shop'
  write_file "$HERD_ROOT/etc/herd/firewall/shop.db.rules" '@shop -A HERD-INPUT -p tcp --dport 5432'
  run_bash prepare/firewall 'load_project; use_hosts_of ops; prepare_hosts_file
    command() { [[ $* != "-v conntrack" ]] && builtin command "$@"; }
    apt-get() { log_call apt-get "$@"; [[ $1 != install ]]; }
    forget_evicted_connections'
  assert_called 'apt-get install * conntrack'
  [[ $status == 0 && $output == *'manual step: '*'connections from 10.0.0.5'* ]]
}

# --- daemon.json ---

check_daemon_json() { # BEFORE FLAG_OF_DOCKERD AFTER MESSAGE; `=` means not rewritten, and LIMITS the log options
  printf %s "$1" >"$daemon"
  start_dockerd "$2"
  run_bash prepare/daemon_json prepare_daemon_json
  assert_status 0
  assert_output "$4"
  if [[ $3 == = ]]; then
    assert_file "$daemon" "$1"
    refute_called 'kill *'
  else
    local text
    text=$(<"$daemon")
    assert_equal "${3/LIMITS/$limits}" "${text//[[:space:]]/}"
    assert_called 'kill -HUP 77'
  fi
}

@test "missing settings are appended to daemon.json, and existing ones are never changed" {
  write_file "$HERD_ROOT/swarm/swarm/docker-state.json"
  stub docker 'echo true'
  each_row check_daemon_json <<'END'
                                         |                | {"live-restore":true,LIMITS}                | and log-opts
    {"z": ["}{"], "a": 1}                | --live-restore | {"z":["}{"],"a":1,LIMITS}                   | : log-opts in
    {"log-driver": "syslog"}             |                | {"log-driver":"syslog","live-restore":true} | restore in
    {"data-root": "/swarm"}              | --log-opt=a=b  | =                                           |
    {"data-root": "/swarm"}              | --log-driver=x | =                                           |
    {"live-restore":false,"log-opts":{}} |                | =                                           | : false, but
    {} {}                                |                | =                                           | step: fix
END
}

@test "daemon.json is not damaged by rounding, and is restored if dockerd rejects it" {
  echo '{"default-ulimits": {"memlock": {"Hard": 9223372036854775807}}}' >"$daemon"
  run_bash prepare/daemon_json prepare_daemon_json
  grep -q 9223372036854775807 "$daemon"
  assert_output 'live-restore and log-opts'

  echo '{"debug": true}' >"$daemon"
  start_dockerd
  stub dockerd '[[ $1 == --help ]] && echo --validate'
  run_bash prepare/daemon_json prepare_daemon_json
  assert_status 1
  assert_output 'the file was not changed'
  refute_called 'kill *'

  stub dockerd
  stub docker 'echo false' # cheaper than the fake, for twenty attempts
  run_bash prepare/daemon_json prepare_daemon_json
  assert_status 1
  assert_output 'the previous file was restored'
  assert_equal '{"debug": true}' "$(cat "$daemon"*)"
}

@test "dockerd is reloaded after an interrupted run" {
  echo '{"live-restore": true, "log-opts": {}}' >"$daemon"
  start_dockerd
  stub docker '[[ $(<"$FAKE/calls") == *HUP* ]] && echo true || echo false'
  run_bash prepare/daemon_json prepare_daemon_json
  assert_equal "update in place: reload dockerd to apply $daemon" "$output"
  assert_called 'kill -HUP 77'
}

check_log_limits() { # RECORDED_PID CONTAINERS MESSAGE RESTART
  write_file "$HERD_ROOT/run/herd/unbounded" "$1"
  run_bash prepare/log_limits "docker() { echo $2; }; apply_log_limits"
  assert_equal "$3" "${output%%[,;]*}"
  assert_equal "$4" "$(calls 'systemctl *')"
}

@test "Docker is restarted for the log limits only if it runs no containers" {
  start_dockerd
  mkdir -p "$HERD_ROOT/run/systemd/system"
  each_row check_log_limits <<'END'
    77 |     | update in place: restart Docker           | systemctl restart docker
    77 | web | manual step: run systemctl restart docker |
END
}

# --- Packages, the kernel and the boot unit ---

check_packages() { # PACKAGES CODE MESSAGE CALL
  printf '%b\n' "$1" >"$FAKE/packages"
  run_bash 'prepare/clock prepare/daemon_json prepare/docker_package' "read_packages; $2"
  assert_output "$3"
  if [[ -n $4 ]]; then
    assert_called "$4"
  else
    refute_called 'apt-*'
  fi
  if [[ $4 == apt-mark* ]]; then
    assert_file "$HERD_ROOT/var/lib/herd/held-packages" "${4##* }"
  fi
}

@test "packages are installed and held" {
  start_dockerd
  ln -s '/usr/sbin/dockerd (deleted)' "$HERD_ROOT/proc/77/exe"
  each_row check_packages <<'END'
    docker.io iF          | prepare_docker | add: the package docker.io | apt-get install * docker.io ca-certificates
    docker.io hi\nrunc ii | prepare_docker | dockerd was upgraded       | apt-mark hold runc
    ntp rc                | prepare_clock  | add: the package chrony    | apt-get install * chrony

    ntp ii | export OFFSET=2.5; prepare_clock                 | the clock is off by 2 s |
    ntp ii | has_jq() { false; }; provide_jq {}                              | add: the package jq     | apt-get * jq
END
}

check_lock() { # FAILURES ERROR STATUS CALLS
  stub apt-get '((++attempts > '"$1"')) || { echo "'"$2"'" >&2; return 100; }'
  run_bash common/apt 'attempts=0; apt_get update'
  assert_status "$3"
  assert_equal "$4" "$(calls 'apt-get update' | wc -l)"
  if (($4 > 1)); then
    assert_output "waiting for another package manager, for up to 15 minutes: ${2#E: }"
  fi
}

@test "apt is repeated while another program holds a lock" {
  each_row check_lock <<'END'
    2 | E: Could not get lock /var/lib/apt/lists/lock                  | 0   | 3
    1 | dpkg: error: dpkg frontend lock was locked by synaptic process | 0   | 2
    1 | E: Unable to locate package                                    | 100 | 1
END
  run_bash common/apt 'apt-get() { echo "E: Could not get lock" >&2; ((SECONDS += 400)); return 100; }
    apt_get update'
  assert_status 100
}

check_grub() { # BEFORE STATUS_OF_UPDATE_GRUB STATUS COMMAND_LINE
  echo "$1" >"$grub"
  run_bash prepare/kernel "update-grub() { return $2; }; prepare_kernel"
  assert_status "$3"
  # shellcheck source=/dev/null
  source "$grub"
  assert_equal "$4" "$GRUB_CMDLINE_LINUX"
  refute_file "$grub.herd-old"
}

@test "cgroup v1 gets memory accounting on the kernel's command line" {
  each_row check_grub <<'END'
    GRUB_CMDLINE_LINUX='quiet'         | 0 | 0 | quiet cgroup_enable=memory swapaccount=1
    GRUB_CMDLINE_LINUX=quiet           | 1 | 1 | quiet
END
}

@test "Docker requires the disk of its directory, unless that is the root file system" {
  local drop_in=$units/docker.service.d/herd.conf
  mkdir -p "$HERD_ROOT"/{run/systemd/system,disk/100%}
  docker fake info DockerRootDir "$HERD_ROOT/disk/100%"
  write_prepare
  stub findmnt 'echo /'
  prepare_as 0
  refute_file "$drop_in"

  stub findmnt 'echo /disk'
  prepare_as 0
  grep -qxF "RequiresMountsFor=\"$HERD_ROOT/disk/100%%\"" "$drop_in"
  assert_called 'systemctl daemon-reload'
  prepare_as 0
  refute_output 'Docker requires'
}

@test "the boot unit gets HERD_HOST only while that differs from the host name" {
  run_bash prepare/boot 'set_host ops2; configure_boot_host boot.service'
  assert_file "$units/boot.service.d/host.conf" $'[Service]\nEnvironment=HERD_HOST=ops2'
  run_bash prepare/boot 'set_host ops1; configure_boot_host boot.service'
  refute_file "$units/boot.service.d/host.conf"
  assert_called 'systemctl daemon-reload'
}

@test "a unit restores /etc/hosts at boot, also without services and before the host has its address" {
  local prepared
  mkdir -p "$HERD_ROOT/run/systemd/system"
  write_prepare
  prepare_as 0
  prepared=$(<"$hosts")
  grep -qx "ExecStart=.*/tree/shop/machines/ops/prepare.sh --names" "$units/herd-shop.names.service"

  echo '127.0.0.1 localhost' >"$hosts"
  FAKE_ADDRESSES=127.0.0.1 prepare_as 0 --names
  assert_status 0
  assert_file "$hosts" "$prepared"
  refute_called '@(docker|systemctl) *'
}

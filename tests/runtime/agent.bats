#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# What the provision.sh of Mesos agents and of Nomad clients share.
load harness

setup() {
  new_host
  private=$HERD_ROOT/var/lib/herd/agent
  mkdir -p "$HERD_ROOT/etc/default"
  write_file "$HERD_ROOT/proc/stat" 'btime 1000'
  write_file "$FAKE/secrets/key" one
}

# agent CODE: runs CODE as an agent of the pool `cows`.
agent() { run_bash 'agent/address agent/private_files' "pool=cows; set_program agentd; set_host ops1; $1"; }

# provision ENTRIES [CODE]: installs the entries, after running CODE, and prints the report.
provision() {
  agent "private_entries=($1); export HERD_SECRETS=$FAKE/secrets; ${2-:}; start_reports
    read_private_entries; install_app_files; install_agent_files; conclude \$result"
}

check_address() { # ADDRESS ROUTES STATUS TEXT
  write_file "$FAKE/routes" "$2"
  stub ip 'case $2 in
    addr) echo "2: eth0 inet 10.0.0.1/24" ;;
    route) tr , "\n" <"$FAKE/routes" | grep "^$4 " ;;
  esac'
  agent "at_host() { [[ \$1 == ops1 ]] && address=$1; }; masters=(m1 m2); find_agent_host; find_ip; echo \"ip=\$ip\""
  assert_status "$3"
  assert_output "$4"
}

@test "the agent advertises the address from which it reaches all masters" {
  each_row check_address <<'END'
    ''       | m1 src 10.0.0.7,m2 src 10.0.0.7 | 0 | ip=10.0.0.7
    10.0.0.2 | m1 src 10.0.0.2,m2 src 10.0.0.2 | 2 | does not have the address 10.0.0.2 of ops1
    10.0.0.1 | m1 src 10.0.0.7,m2 src 10.0.0.7 | 2 | but ops1 is declared with address 10.0.0.1
    ''       | m1 src 10.0.0.1,m2 src 10.0.0.7 | 2 | different addresses of this host
    ''       | m1 src 127.0.0.1                | 2 | loopback address 127.0.0.1
    ''       | m1 src 10.0.0.1                 | 2 | no route from this host to the master at m2
END
}

check_report() { # CODE STATUS TEXT
  agent "start_reports; $1"
  assert_status "$2"
  assert_output "$3"
}

@test "the report and the exit status" {
  each_row check_report <<'END'
    conclude $result | 0 | {"kind":"agent","resource":"cows","action":"keep","health":"running"}
    manual_step drain it; conclude $result | 3 | "notes":["drain it"],"waiting":"drain it"
    set_mode plan; begin_change add: x && exit 9; conclude 3 | 0 | "action":"provision"
    set_mode status; systemctl() { false; }; status_of_stopped | 0 | "health":"down","changes":["restart: agentd"]
    systemctl() { false; }; conclude 0 | 0 | "health":"down"
    trap log_failed_step EXIT; set_step linking; false | 1 | step failed: linking.
    package_name=mesos; abort_without_pin | 1 | cows is skipped: herd.lock does not pin package mesos
END
}

check_refusal() { # VALUE ENTRY TEXT
  printf %b "$1" >"$FAKE/secrets/key"
  provision "$2"
  assert_status 2
  assert_output "$3"
  refute_file "$private"
}

@test "a secret that is missing or unusable stops the run before any change" {
  each_row check_refusal <<'END'
    a    | web '' other '' '' | secret other is missing
    a\0b | '' KEY key '' ''   | it contains a NUL byte
    a\nb | web KEY key '' ''  | it is not a single line of UTF-8
    \xff | web KEY key '' ''  | it is not a single line of UTF-8
END
}

@test "a joining agent waits for each secret that it does not leave out" {
  provision "web '' other '' ''" enable_join
  assert_status 3
  assert_output '"waiting":"web needs the secret other"'

  provision "'' '' other '' ''" 'enable_join; leave_out_apps'
  assert_status 3
  assert_output '"waiting":"the agent needs the secret other"'

  provision "web '' other '' ''" 'enable_join; leave_out_apps'
  assert_status 0
  refute_file "$private"
}

# install_config DIGEST TEXT [CODE]: installs one version of the two files of the app `web`.
install_config() {
  write_file "$FAKE/pool/apps/web/etc/web.conf" "$2"
  write_file "$FAKE/pool/apps/web/hook" "#!/bin/sh"
  provision '' "tree=$FAKE/pool; ${3-:}
    app_files=(web $1 /etc/web.conf 0444 ''  web $1 /hook 0555 ops1  far $1 /file 0444 ops2)"
}

@test "each version of an app's config has its own directory, which stays while the app has a config" {
  local config=$private/apps/web/config
  install_config 1111 one 'enable_join; leave_out_apps'
  refute_file "$private"

  install_config 1111 one
  assert_equal '444 555' "$(stat -c %a "$config/1111/etc/web.conf" "$config/1111/hook" | xargs)"
  refute_file "$private/apps/far"

  # The scheduler replaces the older task, and may roll back to its files.
  write_file "$HERD_ROOT/proc/7/stat" "7 (executor) S$(printf ' 0%.0s' {1..20})"
  printf 'MESOS_EXECUTOR_ID=web.0123abcd-1\0' >"$HERD_ROOT/proc/7/environ"
  install_config 2222 two 'select_app web'
  install_config 2222 two enable_prune
  assert_output '"action":"keep"'
  refute_output restarts removals
  assert_file "$config/1111/etc/web.conf" one
  assert_file "$config/2222/etc/web.conf" two

  write_file "$config/2222/etc/web.conf" edited
  install_config 2222 two
  assert_output '"restarts":["web"]'
  assert_file "$config/2222/etc/web.conf" two

  provision ''
  assert_output "remove: $config"
  assert_file "$config/2222/etc/web.conf" two
  provision '' enable_prune
  refute_file "$private/apps/web"
}

@test "an app is restarted for a new secret, and keeps an unused one until --prune" {
  provision "web KEY key '' ''  far '' key '' ops2"
  assert_file "$private/apps/web/environment" KEY=one
  refute_file "$private/apps/far"
  assert_equal 700 "$(stat -c %a "$private")"
  refute_output restarts

  write_file "$FAKE/secrets/key" two
  provision "web KEY key '' ''" 'select_app web'
  assert_output '"restarts":["web"]'

  # A task that has started before the secret was installed still has the old value.
  write_file "$HERD_ROOT/proc/7/stat" "7 (executor) S$(printf ' 0%.0s' {1..20})"
  printf 'MESOS_EXECUTOR_ID=web.0123abcd-1\0' >"$HERD_ROOT/proc/7/environ"
  provision "web KEY key '' ''"
  assert_output '"action":"keep"' '"restarts":["web"]'

  provision ''
  assert_output '"removals":["remove: '
  assert_file "$private/apps/web/environment" KEY=two
  provision '' enable_prune
  refute_file "$private/apps"
}

@test "the agent's own files can be rolled back until it has stayed up with them" {
  provision "'' GREETING '' \"it's\" ''"
  agent accept_agent_files
  assert_equal "it's" "$(sh -c '. "$0"; echo "$GREETING"' "$HERD_ROOT/etc/default/agentd")"

  provision "'' '' key '' ''"
  assert_file "$private/secrets/key" one
  refute_file "$private/environment"

  agent 'restore_agent_files; has_previous_agent_files || echo once'
  assert_output once
  refute_file "$private/secrets/key"
  assert_file "$private/environment" "export GREETING='it'\\''s'"
}

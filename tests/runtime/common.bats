#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2030,SC2031,SC2154
# The modules in common/.
load harness

# check_code CODE EXPECTED: runs $preamble and a row's code with $modules. A `\n` in EXPECTED is a line break.
check_code() {
  run_bash "$modules" "${preamble-}$1"
  assert_equal "${2//\\n/$'\n'}" "$status $output"
}

@test "messages, lists and pins" {
  modules='common/lists common/messages'
  each_row check_code <<'END'
    set_log_prefix 'ops1 web'; log $'a\e[1m' b             | 0 ops1 web: a?[1m b
    set_script_name x.sh; die 3 no luck; echo later        | 3 x.sh: no luck
    for s in 0,0 0,3 3,2 2,1 137,0; do worse_status "${s%,*}" "${s#*,}"; printf "$REPLY"; done | 0 03211
    is_listed 'a b' a b 'a*' || is_listed '' || echo no    | 0 no
    join_with ', ' '' b c; echo "$REPLY"                   | 0 , b, c
END
  run_bash common/pins 'log_quoted <<<hello; missing_pins[db]=x; require_pins web; require_pins db'
  assert_status 1
  assert_output '  | hello' 'db is skipped: herd.lock does not pin x; run `herdc lock`'
}

@test "reports are JSON lines on the standard output, whatever their text is" {
  run_bash common/report '
    report_string lost "before the start"; print_report service web
    start_reports; echo log
    report_string empty ""; report_list none; report_flag running
    report_list changes "a\"b\\c" "$1"
    report_member_of "{\"pid\": 5, \"user\" : \"a\\\"b\"}" user
    report_member_of "{\"pid\": 5}" pid
    print_report service web
    print_report host ops1
    stop_reports; print_report host lost' $'\t\xc3\xa9\xff\xed\xa0\x80'
  assert_equal log "$stderr"
  local members='"running":true,"changes":["a\"b\\c","\u0009é\ufffd\ufffd\ufffd\ufffd"],"user":"a\"b"'
  assert_equal '{"kind":"service","resource":"web",'"$members"$'}\n{"kind":"host","resource":"ops1"}' "$stdout"
}

@test "captured output has no secrets, and keeps the structure of its reports" {
  write_file "$FAKE/work/secrets/short" keep
  write_file "$FAKE/work/secrets/long" '{' 'keep-out' 'q"uote'
  write_file "$FAKE/noisy.sh" 'echo "plain keep-out {"; echo "log keep" >&2' \
    'echo "{\"action\":\"keep\",\"changes\":[\"keep-out\",\"\\u006beep\"],\"error\":\"q\\\"uote\"}"; exit 3'
  local runner report='{"action":"keep","changes":["********","********"],"error":"********"}'
  for runner in capture capture_with_progress; do
    run_bash common/capture 'start_reports; begin_capture "$FAKE/work"
      capture as_log echo first; "$1" bash "$FAKE/noisy.sh"' "$runner"
    assert_status 3
    assert_equal "$report" "$stdout"
    assert_equal $'first\nlog ********\nplain ******** {' "$stderr"
  done
}

@test "templates and logins" {
  modules='common/logins common/templates'
  write_file "$FAKE/pw" 'a "/&'
  printf 'a\0b' >"$FAKE/nul"
  preamble='at() { REPLY=$FAKE/$1; }; logins=(docker.io me pw r.example you pw other them missing); '
  each_row check_code <<'END'
    fill_template '<${secret:pw}$x${secret:pw|url}>' at; echo "$REPLY" | 0 <a "/&$xa%20%22%2F%26>
    fill_template '${secret:pw|json|url}' at; echo "$REPLY"  | 0 a%20%5Cu0022%2F%26
    fill_template '${secret:nul}' at || fill_template '${secret:missing}' at || echo no | 0 no
    print_docker_config "$FAKE" docker.io | 0 {"auths":{"https://index.docker.io/v1/":{"auth":"bWU6YSAiLyY="}}}
    print_docker_config "$FAKE" other || print_docker_config '' || echo no | 0 no
END
}

@test "files are replaced or overwritten" {
  run_bash 'common/files common/paths' 'cd "$HERD_ROOT"
    write_durably new/file 0640 "a long line"
    ln new/file mounted
    overwrite new/file short
    replace_link etc link && replace_link new link
    make_state_directory jobs
    has_contents missing "" && has_contents mounted short && ! has_contents missing short || exit
    print_files missing link/file
    stat --format="%a %n" new/file var/lib/herd var/lib/herd/jobs'
  assert_equal $'short\n640 new/file\n755 var/lib/herd\n700 var/lib/herd/jobs' "$output"
  assert_called 'sync -- new/.herd-new.*'
}

@test "a file stays as it is if its replacement fails, and no temporary file remains" {
  write_file "$HERD_ROOT/files/key" old
  write_file "$HERD_ROOT/files/.herd-new.99999999" 'left by a process that was killed'
  run_bash common/files 'cd "$HERD_ROOT"
    print_half() { echo half; stat --format=%a files/.herd-new.* >&2; false; }
    replace_file files/key 0644 print_half || ls -A files'
  assert_equal $'key\n600' "$output"
  assert_file "$HERD_ROOT/files/key" old
}

@test "waiting" {
  modules=common/waiting
  write_file "$FAKE/reachable" 10.0.0.2:80
  each_row check_code <<'END'
    wait_until 3 accepts_connection 1 10.0.0.2 80; read_uptime; echo "$REPLY" | 0 100000
    wait_until 3 false || read_uptime; ((REPLY >= 100200 && REPLY <= 100300)) && echo late | 0 late
    seconds_since '90 seconds ago'; echo "$((REPLY / 20))"                    | 0 4
END
}

@test "the addresses of the cluster become the fewest blocks" {
  write_file "$GENERATED/hosts.conf" 'hosts_of ops a b at 10.0.1.0 10.0.0.255' 'hosts_of unknown x at' \
    'hosts_of agents n{1..8} at 10.0.1.{1..7} 192.168.0.9'
  run_bash common/cluster_hosts 'find_cluster_blocks
    echo "${cluster_blocks[*]} ${host_group[n8]} [${host_address[x]}] ${#cluster_hosts[@]}"'
  assert_equal '10.0.0.255/32 10.0.1.0/29 192.168.0.9/32 agents [] 11' "$output"
}

check_host() { # NAME HOSTS.CONF EXPECTED
  write_file "$GENERATED/hosts.conf" "$2"
  HERD_HOST=$1 run_bash common/this_host 'use_hosts_of ops; find_host; echo "$host at $(address_of "$host")."'
  [[ "$status $output" == ${3%% *}\ *"${3#* }"* ]] || fail "expected: $3"
}

@test "a machine must be a declared host, and have its address" {
  each_row check_host <<'END'
         | hosts_of ops ops1 at 10.0.0.1                     | 0 ops1 at 10.0.0.1.
    OPS2 | hosts_of ops ops2 at                              | 0 ops2 at .
         | hosts_of ops ops1.a ops1.b at 10.0.0.9 10.0.0.1   | 0 ops1.b at 10.0.0.1.
         | hosts_of ops ops1.a ops1.b at                     | 2 does not apply to host ops1; set HERD_HOST=NAME
         | hosts_of web ops1 at 10.0.0.1                     | 2 does not apply to host ops1
         | hosts_of ops ops1 at 127.0.0.1                    | 2 is declared with the loopback address 127.0.0.1
         | hosts_of ops ops1 at 10.0.0.11                    | 2 but this machine only has 127.0.0.1 10.0.0.1
END
}

check_entries() { # MANIFEST CODE STATUS OUTPUT
  rm -f "$GENERATED/herd.manifest.json"
  if [[ -n $1 ]]; then
    write_file "$GENERATED/herd.manifest.json" "$1"
  fi
  run_bash common/entries "source_entries d; $2; sort_entries rows"'; echo "(${rows[*]})"'
  assert_status "$3"
  assert_output "$4"
}

@test "entries are those of the manifest, in the order of their dependencies" {
  local name
  for name in a10 a9 b; do
    write_file "$GENERATED/d/$name.conf" "rows+=('$name x')"
  done
  each_row check_entries <<'END'
                                      | :                                  | 0 | (a9 x a10 x b x)
                                      | comes_after=([a9]='a10 z' [a10]=b) | 0 | (b x a10 x a9 x)
                                      | comes_after=([a9]=b [b]=a9)        | 2 | the rows depend on each other
    "runtime/import.sh" "d/b.conf"    | :                                  | 0 | (b x)
    "d/b.conf"                        | :                                  | 2 | herd.manifest.json is damaged
    "runtime/import.sh" "d/gone.conf" | :                                  | 2 | cannot read
END
}

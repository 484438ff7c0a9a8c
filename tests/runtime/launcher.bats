#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# The steps that all launchers share. Each call of jq costs 30 ms, so most rows handle a single app.
load harness

launch() { run_script "$BATS_TEST_DIRNAME/launcher_engine.bash" "$@"; }

# deployed NAME HEALTH [MEMBER...]: by default, the app is up to date and belongs to this deployment.
deployed() {
  local IFS=, members='"exists": true, "marker": "shop", "owner": "shop/production/ID", "recorded_digest": "new"'
  members+=', "recorded_count": 2, "live_count": 2'
  write_file "$FAKE/scheduler/$1" "{$members${3:+,${*:3}}}"
  write_file "$FAKE/scheduler/$1.health" "$2"
}

assert_changes() { assert_equal "$1" "$(calls 'scheduler *' | cut -d ' ' -f 2- | paste -s -d ,)"; }

check_usage() { # OPTIONS STATUS TEXT
  # shellcheck disable=SC2086
  launch $1
  assert_status "$2"
  assert_output "$3"
}

@test "the command line" {
  each_row check_usage <<'END'
    --help            | 0 | --address=URL
    --logs db         | 2 | does not support --logs; see --help
    --nonsense        | 2 | unknown option --nonsense; see --help
    --timestamps db   | 2 | --timestamps and --previous require --logs
    --status --run db | 2 | --status and --run are mutually exclusive
    --wait soon       | 2 | --wait requires a number, got soon
    --rollback        | 2 | --rollback requires a name
    --restart=cache   | 2 | unknown app or job cache
END
}

check_launch() { # HEALTH MEMBERS INSTANCES OPTIONS STATUS CHANGES TEXT
  deployed db "$1" "$2"
  printf %b "${3:+$3\n}" >"$FAKE/scheduler/db.instances"
  # shellcheck disable=SC2086
  launch --monitor=0 db $4
  assert_status "$5"
  assert_changes "$6"
  assert_output "$7"
}

check_keeps_images() { # MEMBERS OPTIONS EXPECTED
  deployed db healthy "$1"
  # shellcheck disable=SC2086
  launch --dry-run --json db $2
  assert_equal "update $3" "$(grep '^{"kind":"app"' <<<"$output" | jq -r '"\(.action) \(.keeps_images // false)"')"
}

@test "an update keeps the images only if each of its changes is known to" {
  each_row check_keeps_images <<'END'
    "recorded_count": 3                                   |                             | true
    "owner": "shop/staging/ID"                            | --take-over=shop/staging/ID | true
    "owner": "shop/staging/ID", "recorded_digest": "old"  | --take-over=shop/staging/ID | false
    "marker": "", "owner": ""                             | --adopt=db                  | false
                                                          | --restart=db                | false
END
}

# run_jq FILE... FILTER: runs FILTER after the jq files of the runtime, which may end with an expression.
run_jq() { jq -nr "$(cd "$BATS_TEST_DIRNAME/../../runtime" && cat launcher/common.jq "${@:1:$#-1}") ${*: -1}"; }

# check_engine ENGINE FIELD EXPECTED: the value of FIELD changes.
check_engine() {
  local old="{$2: \"a\"}" new="{$2: \"b\"}" runtime=$BATS_TEST_DIRNAME/../../runtime lines
  local object='kind: "Deployment", metadata: {name: "web"}, spec'
  case $1 in
    marathon) lines=$(run_jq marathon/normal.jq "{container: $old} | differences({container: $new})") ;;
    chronos) lines=$(run_jq chronos/jobs.jq "{container: $old} | differences({container: $new})") ;;
    nomad)
      lines=$(run_jq "{Diff: {Fields: [{Type: \"Edited\", Name: \"$2\", Old: \"a\", New: \"b\"}]}}
        | $(<"$runtime/nomad/changes.jq")")
      ;;
    kubernetes)
      lines=$(run_jq kubernetes/objects.jq "[[{$object: $old}]] as \$live | [{$object: $new}]
        | $(<"$runtime/kubernetes/changes.jq")")
      ;;
  esac
  write_file "$FAKE/changes" "$lines"
  run_bash launcher/report 'work=$FAKE json=yes; report 3>&1'
  assert_equal "[1,$3]" "$(jq -c '[(.changes | length), .keeps_images // false]' <<<"$stdout")"
}

@test "each engine tells a change of an image from that of another field" {
  each_row check_engine <<'END'
    marathon   | image   | false
    marathon   | network | true
    chronos    | image   | false
    chronos    | network | true
    nomad      | image   | false
    nomad      | network | true
    kubernetes | image   | false
    kubernetes | network | true
END
}

check_wording() { # FIELD TEXT EXPECTED
  assert_equal "$3" "$(run_jq "\"$2\" | field_change(\"$1\"; 1; 2) | startswith(\"\\t\")")"
}

@test "the wording of a changed field does not decide whether it keeps the images" {
  each_row check_wording <<'END'
    cpus  | the image gets more CPUs | true
    image | runs: 1 -> 2             | false
END
}

@test "a launch changes only what it owns, and keeps the count of a scaled app" {
  each_row check_launch <<'END'
    healthy | "live_count": 5, "recorded_digest": "old" | | | 0 | replace db 5 | instances: 5 live, 2 declared
    healthy | "owner": "shop/staging/ID" | | | 2 | | belongs to cluster shop, environment staging, project ID
    healthy | "owner": "shop/staging/ID" | | --take-over=shop | 2 | | use --take-over=shop/staging/ID to claim it
    healthy | "owner": "shop/staging/ID" | | --take-over=shop/staging/ID | 0 | update in place db 2 | owner:
    healthy | "marker": "bank", "owner": "shop/staging/ID" | | --take-over=shop/staging/ID | 2 | | use --take-over=bank
    healthy | "live_count": "status[$(log_call scheduler hacked)]" | | | 1 | | has an invalid count
    healthy | "marker": "" | | | 2 | | use --adopt=db
    healthy | "marker": "" | | --adopt=other | 2 | | use --adopt=db
    healthy | "marker": "", "owner": "" | | --adopt=db | 0 | update in place db 2 | owner: cluster shop
END
}

@test "a tag is not submitted in place of a recorded or signed build" {
  export IMAGE_WITHOUT_DIGEST=tool
  each_row check_launch <<'END'
    healthy | "recorded_digest": "old" | |           | 1 | | the digest of image tool is not recorded
    healthy | "recorded_digest": "old" | | --dry-run | 1 | | the digest of image tool is not recorded
END
}

@test "an app never starts on other data" {
  each_row check_launch <<'END'
    healthy | | i1 cow1 lost data | | 1 | | `--destroy=i1` starts a new task with an empty volume
    healthy | | - - missing data | | 1 | | --allow-data-change=data starts it with an empty one
    healthy | | a h used d\nb h used d\nc cow3 unused d | --restart=db | 1 | | copies on cow3 with `--destroy=c`
    healthy | | c cow3 unused d | --destroy=c | 0 | destroy c,update in place db 2 | delete the instance c on cow3
END
}

check_mounts() { # LIVE DESIRED OPTIONS STATUS CHANGES TEXT
  write_file "$FAKE/scheduler/db.live" "$1"
  write_file "$FAKE/scheduler/db.desired" "$2"
  check_launch healthy '"recorded_digest": "old"' '' "${@:3}"
}

@test "a definition that lacks the app's data is refused" {
  each_row check_mounts <<'END'
    /srv/old,/data,rw  | /srv/new,/data,rw | | 1 | | previous { at = ["main:/srv/old"], data = "leave" }
    /srv/old,/data,rw  | /srv/new,/data,rw | --rollback | 1 | | or use --allow-data-change=rows
    /srv/old,/data,rw  | /srv/new,/data,rw | --dry-run --json | 0 | | "error":"it would run without its data in /data
    /srv/old,/data,rw  | /srv/new,/data,rw | --allow-data-change=rows | 0 | replace db 2 |
    /srv/left,/data,rw | /srv/new,/data,rw | | 0 | replace db 2 |
    /srv/old,/data,ro  | /srv/new,/data,rw | | 0 | replace db 2 |
    /srv/new,/old,rw   | /srv/new,/data,rw | | 1 | | or use --allow-data-change=/old
    /srv/new,/data,rw,cow1 | /srv/new,/data,rw,cow2 | | 1 | | which remains in /srv/new on cow1
END
}

check_excuses() { # RECORDED_EXCUSES LIVE DESIRED STATUS CHANGES TEXT
  write_file "$FAKE/scheduler/db.live" "$2"
  write_file "$FAKE/scheduler/db.desired" "$3"
  check_launch healthy "\"recorded_digest\": \"old\", \"recorded_excuses\": \"$1\"" '' '' "${@:4}"
}

@test "transient volumes are not guarded, and a \`previous\` line counts once" {
  each_row check_excuses <<'END'
    | /srv/old,/cache,rw | /srv/cache,/cache,rw | 0 | replace db 2 |
    transient /tmp | /srv/tmp,/tmp,rw | /srv/new,/data,rw | 0 | replace db 2 |
    transient /tmp | /srv/old,/data,rw | /srv/new,/data,rw | 1 | | which remains in /srv/old
    left /srv/left | /srv/left,/data,rw | /srv/new,/data,rw | 1 | | is from an earlier change; delete it
END
}

@test "the launch record keeps the excuses until the source drops them" {
  check_excuses '' /srv/left,/data,rw /srv/new,/data,rw 0 'replace db 2' ''
  assert_equal $'transient /cache\nleft /srv/left' "$(jq -r .excuses "$FAKE/scheduler/db.record")"

  write_file "$FAKE/scheduler/db.live" /srv/new,/data,rw
  deployed db healthy '"recorded_excuses": "transient /cache\nleft /srv/left"'
  launch db
  assert_changes ''
  deployed db healthy '"recorded_excuses": "transient /cache\nleft /srv/deleted"'
  launch --monitor=0 db
  assert_changes 'update in place db 2'
  assert_equal 'transient /cache' "$(jq -r .excuses "$FAKE/scheduler/db.record")"
}

check_successor() { # MOUNT_OF_THE_UNDECLARED_APP STATUS CHANGES TEXT
  deployed old healthy
  write_file "$FAKE/scheduler/list" 'old app'
  write_file "$FAKE/scheduler/old.live" "$1"
  write_file "$FAKE/scheduler/db.desired" /srv/new,/data,rw
  write_file "$FAKE/scheduler/db.health" healthy
  launch --monitor=0 db
  assert_status "$2"
  assert_changes "$3"
  assert_output "$4"
}

@test "a new app does not replace an undeclared one without its data" {
  each_row check_successor <<'END'
    old/rows,/data,rw  | 1 | | which remains in old/rows
    /srv/web,/data,rw  | 0 | add db 2 |
    old/rows,/other,rw | 0 | add db 2 |
    /srv/new,/data,rw  | 0 | add db 2 |
    /srv/new,/data,rw,cow1 | 1 | | which remains in /srv/new on cow1
END
}

# The app `db` has left the scheduler in $FAKE/old, which another launcher or this one reaches.
leave_scheduler() { # other|engine MOUNT [MEMBER]
  local engine=$BATS_TEST_DIRNAME/launcher_engine.bash
  new_host
  deployed db healthy ${3:+"$3"}
  write_file "$FAKE/scheduler/db.live" "$2"
  write_file "$FAKE/scheduler/list" 'db app'
  mv "$FAKE/scheduler" "$FAKE/old"
  write_file "$FAKE/scheduler/list"
  write_file "$FAKE/scheduler/db.desired" /srv/new,/data,rw
  write_file "$FAKE/scheduler/db.health" healthy
  write_file "$GENERATED/fake/launch.sh" "source ${engine@Q}"
  if [[ $1 == other ]]; then
    export OTHER_SCHEDULER=$FAKE/old
  else
    write_file "$GENERATED/old/launch.sh" 'declare -A data_mounts=()' "MAIN_SCHEDULER=\$FAKE/old; source ${engine@Q}"
  fi
}

check_first_launch() { # PREPARATION OPTION STATUS CHANGES TEXT
  eval "leave_scheduler $1"
  launch --monitor=0 db ${2:+"$2"}
  assert_status "$3"
  assert_changes "$4"
  assert_output "$5"
}

@test "an app does not start without the data that it has on another scheduler" {
  each_row check_first_launch <<'END'
    other /srv/new,/data,rw      |           | 1 | | without its data in volume rows, which remains on other
    engine /srv/new,/data,rw     |           | 1 | | use --allow-data-change=rows
    engine /srv/new,/data,rw     | --dry-run | 1 | | without its data in volume rows
    engine /srv/new,/data,rw     | --allow-data-change=rows | 0 | add db 2 |
    other /srv/given-up,/data,rw |           | 0 | add db 2 |
    other /srv/new,/data,ro      |           | 0 | add db 2 |
    other /srv/new,/data,rw '"owner": "shop/staging/ID"' | | 0 | add db 2 |
    other /srv/new,/data,rw; rm -r "$FAKE/old" | | 0 | add db 2 | cannot tell whether db has data on another scheduler
END
}

@test "an app that crashes after a while fails the status, but does not hold up a launch" {
  each_row check_launch <<'END'
    crashing late | | | --status | 3 | | 2 of 2 running, keeps crashing
    crashing late | | | --status | 3 | | `--restart=db` starts new tasks
    crashing late | | |          | 0 | | healthy
END
}

@test "an app is not changed while its agent does not answer" {
  export SILENT_HOST=cow1
  each_row check_launch <<'END'
    healthy | "recorded_digest": "old" | |            | 1 | | the agent on cow1 does not answer
    healthy | "recorded_digest": "old" | | --force=db | 0 | replace db 2 |
END
}

@test "an app that keeps crashing is rolled back, and those that depend on it are skipped" {
  deployed db crashing '"recorded_digest": "old"'
  launch db web
  assert_status 1
  assert_changes 'replace db 2,restore db 2'
  assert_output '/db keeps crashing' '/db was rolled back' '/web is skipped, because it depends on db'
}

@test "the other commands" {
  each_row check_launch <<'END'
    unhealthy | | | --status | 3 | | no room
    healthy | "recorded_digest": "" | | --rollback | 2 | | cannot roll back /db: there is no other version
    healthy | | | --exec -- ls -l | 0 | exec ls -l |
    healthy | | | --drain=127.0.0.1 | 0 | drain 127.0.0.1 | 127.0.0.1: drain
END
  deployed report scheduled
  launch --run report
  assert_changes 'run report'
}

@test "an undeclared app with data is only reported" {
  deployed old healthy
  deployed store healthy
  write_file "$FAKE/scheduler/store.instances"
  write_file "$FAKE/scheduler/list" 'old app' 'store app'
  launch --remove=old --remove=store
  assert_changes 'remove old'
  assert_output '/store: keep: no longer declared, but has persistent volumes'

  write_file "$FAKE/scheduler/store.live" store/rows,/data,rw /srv/left,/cache,rw
  launch --dry-run --json --remove=store
  assert_output '"needed_volumes":["/data"]'
}

@test "a dry run reports another owner as JSON" {
  deployed db healthy '"marker": "bank"'
  launch --dry-run --json db
  assert_status 0
  assert_output '{"kind":"app","scheduler":"main","id":"/db","error":"belongs to cluster bank; use --take-over' \
    '"resource":"db","claimable":true}'$'\n''{"kind":"launcher","resource":"main"}'
}

# with_curl RESPONSES CODE: runs CODE with a curl that answers with each STATUS=BODY in turn, and then repeats the last.
with_curl() {
  tr ' ' '\n' <<<"$1" >"$FAKE/responses"
  stub curl 'local response; read -r response <"$FAKE/responses"; sed -i "1{\$!d}" "$FAKE/responses"
    printf %s "${response#*=}" >"$work/response"; printf %s "${response%%=*}"'
  run_bash launcher/http 'work=$FAKE; engine_ping() { find_leader; }; provide_hooks engine_ping
    use_server Fake /leader; set_id /db
    reset_login "log in"; use_addresses "" "http://a http://b"; '"$2"
}

check_http() { # RESPONSES CODE STATUS TEXT LAST_URL
  with_curl "$1" "$2"
  assert_status "$3"
  assert_output "$4"
  assert_equal "$5" "$(calls 'curl *' | sed -n '$s/.* //p')"
}

@test "requests survive an election, unless they must not be repeated" {
  each_row check_http <<'END'
    000 000 200 200=7 | fetch x /app; cat "$work/x" | 0 | 7 | http://b/app
    404=gone | fetch x /app; cat "$work/x" | 0 | null | http://a/app
    401 | api PUT /app | 2 | Fake denied access (HTTP 401); log in | http://a/app
    422={"message":"bad"} | api PUT /app?force | 1 | Fake rejected PUT /app: HTTP 422: bad | http://a/app?force
    000 | start_once PUT /run | 1 | /db may have been started | http://a/run
    000 | retry_seconds=2; api GET /app | 2 | Fake is unreachable at http://a http://b | http://b/leader
END
}

check_snippet() { # CODE STATUS TEXT
  run_bash 'launcher/http launcher/secrets' "scheduler=main; set_id /db; HERD_SECRETS=$FAKE/secrets; $1"
  assert_status "$2"
  assert_output "$3"
}

@test "credentials, secrets, digests and deadlines" {
  write_file "$FAKE/secrets/key" 'a:b"c'
  chmod 0640 "$FAKE/secrets/key"
  each_row check_snippet <<'END'
    use_credentials login key; echo "$login" | 0 | user = "a:b\"c"
    given[login]=$HERD_SECRETS/key; use_credentials login - | 2 | accessible to other users (mode 640)
    secret_templates[url]='x${secret:key|url}'; delivers_secrets && print_secret url | 0 | xa%3Ab%22c
    note_other_value key; echo "<$changed_secrets>" | 0 | <key>
    secret_templates[t]='${secret:a|url}@${secret:b}'; note_other_value t; echo "<$changed_secrets>" | 0 | <a b>
    print_secret other | 2 | cannot read the secret other of /db
    work=$FAKE; echo '["id/e;#", "-x", "a-1"]' >"$work/x"; echo "<$(query_names x '.[]')>" | 0 | <a-1>
    start_deadline 2; while :; do pause 'it hangs'; done | 3 | timed out after 2 seconds: it hangs
    work=$FAKE; echo 1.0 >"$work/x"; edit x '{b: ., a: 2}'; digest_of x . | 0 | 81103aa69250ea56e887eaab3cd9bf36
END
}

check_unwritable() { # CODE
  new_host
  stub mv 'return 1'
  run_bash launcher/http "make_work_directory; trap 'rm -r \"\$work\"' EXIT; id=web; api() { status=404; }
    echo 1 >\"\$work/live\"
    if $1; then echo 'went on with the previous state'; fi"
  assert_status 2
  assert_output 'cannot write to the temporary directory'
}

@test "a state that cannot be stored stops the launcher, even in a condition" {
  each_row check_unwritable <<'END'
    fetch live /path
    edit live .+1
END
}

# `herdc logs` after an incident: the logs of removed containers, their limits, and the merging of two hosts.
start_light_hosts ops100 ops110
declare_in_project <<'END'
let version = "fragile"

service web from small {
  on      = ops
  restart = "no"
  args    = ["sh", "-c", """
    echo "starting $VERSION"
    test $VERSION != broken || { echo "panic: no such table" >&2; exit 1; }
    until test -e /crash; do sleep 0.2; done
    echo "panic: out of cheese" >&2
    exit 1
    """]
  env { VERSION = version }
}

job report { image = web-image, on = "ops100", schedule = "manual", args = ["echo"] }
END
kept=/var/lib/herd/logs/e2e/web

# say HOST STREAM COMMAND: adds the output of a shell command to the log of `web`, and waits until Docker has stored it.
say() {
  on "$1" docker exec web sh -c "$3 >/proc/1/fd/$2"
  wait_for 60 "the log on $1" has_last_line "$1" "$(sh -c "$3" | tail -n 1 | tail -c 20)"
}
has_last_line() { [[ $(on "$1" docker logs --tail 1 web 2>&1) == *"$2" ]]; } # HOST END
has_crashed() { [[ $(on "$1" docker inspect --format '{{.State.Status}}' web) == exited ]]; }

# assert_logs EXPECTED OPTION...: compares the standard output of `herdc logs web`, whose lines are joined with commas.
assert_logs() { assert_equal "logs ${*:2}" "$1" "$(on workstation herdc logs web "${@:2}" | paste -s -d ,)"; }

deploy
refused "ops100: no log of a previous container of web has been kept" herdc logs web --previous

log "two hosts and both streams are merged by time"
say ops110 1 'echo one'
say ops100 2 'echo two'
since=$(date --utc +%FT%T.%NZ)
say ops100 1 'echo three'
say ops110 2 'echo four'
assert_logs 'ops110 | one,ops100 | two,ops100 | three,ops110 | four' --tail 2
assert_logs 'ops100 | three,ops110 | four' --since "$since"
assert_logs 'ops110 | one,ops110 | four' --since 1h --grep '^(one|four)$'
expect 0 workstation herdc logs web --timestamps --tail 1
assert_matches '^ops110 \| [0-9-]{10}T[0-9:.]{18}Z four$'

log "following prints the merged lines, and then the new ones"
start follow on workstation herdc logs web --follow --since "$since" --grep '^[tf]|^starting'
follower=$started
wait_for 60 "the existing lines" grep four "$WORK/follow.log"
say ops100 1 'echo five'
wait_for 60 "the new line" grep five "$WORK/follow.log"
assert_equal "the lines" 'ops100 | three,ops110 | four,ops100 | five' "$(grep ' | ' "$WORK/follow.log" | paste -s -d ,)"

log "a long line stays whole"
say ops100 1 'printf "%040000d\n" 7'
assert_logs "$(printf %040000d 7)" --host ops100 --grep '^0+7$'

log "the deployment that fixes a crash keeps the end of its log"
say ops100 1 'seq 20000'
# shellcheck disable=SC2016 # the container expands it
say ops110 1 'printf "%0500d\n" $(seq 5000)'
for host in ops110 ops100; do
  on "$host" docker exec web touch /crash
  wait_for 60 "the crash on $host" has_crashed "$host"
done
change cluster.herd '"fragile"' '"fixed"'
deploy
assert_logs 'panic: out of cheese,starting fixed' --host ops100 --tail 2
assert_logs 'panic: out of cheese,starting fixed' --host ops100 --since 1h --grep 'cheese|fixed'
assert_logs 'ops110 | panic: out of cheese,ops100 | panic: out of cheese' --previous --grep panic
assert_logs '20000,panic: out of cheese' --previous --tail 2 --host ops100
assert_equal "the lines" 10000 "$(on ops100 sh -c "cat $kept/* | wc -l")"
assert_equal "the KiB" 1023 "$(($(on ops110 sh -c "cat $kept/* | wc -c") / 1024))"
assert_equal "the modes" "root 700 root 600" "$(on ops100 sh -c "stat -c '%U %a' ${kept%/*/*} $kept/*" | xargs)"

log "after a rollback, the previous container is the one that has failed"
change cluster.herd '"fixed"' '"broken"'
refused "panic: no such table" herdc deploy --yes
assert_logs 'panic: no such table' --previous --host ops100 --grep panic
assert_logs 'ops100 | panic: out of cheese' --previous=2 --tail 1
change cluster.herd '"broken"' '"fixed"'

log "the follower has seen the new container, and its second start once"
has_followed_starts() { [[ $(grep -c '^ops100 | starting fixed' "$WORK/follow.log") == 2 ]]; }
wait_for 60 "both starts" has_followed_starts
stop "$follower"

log "a full disk does not fail a restart"
on ops110 sh -c "mount -t tmpfs -o size=4k tmpfs $kept && head -c 4096 /dev/zero >$kept/.filler"
expect 0 workstation herdc restart web
expect 0 workstation herdc logs web --previous --host ops110
assert_output "the disk was full"

log "the earlier runs of a job"
expect 0 workstation herdc run report -- first
expect 0 workstation herdc run report -- second
assert_equal "the previous run" first "$(on workstation herdc logs report --previous)"

log "a pruned job leaves its logs on the host"
sed -i '/^job report/d' "$source/cluster.herd"
deploy --prune
assert_equal "the logs" "first second" "$(on ops100 sh -c "cut -d ' ' -f 2 ${kept%/*}/report/*" | xargs)"

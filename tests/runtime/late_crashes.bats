#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# Whether each engine finds that the tasks of an app keep crashing, although the present ones have run for a while.
load harness

runtime=$BATS_TEST_DIRNAME/../../runtime

setup() { :; }

# keeps_crashing DEFINITIONS PROGRAM INPUT [OPTION...]: INPUT is a jq expression, in which `ago` makes a date.
keeps_crashing() {
  jq -n "def ago: now - . | floor | todate; $3" |
    TZ=UTC jq "${@:4}" "$(cat "$runtime"/{launcher/common.jq,"$1","$2"}) | .keeps_crashing"
}

kubernetes() { # EXITS LIFETIME UPTIME
  keeps_crashing kubernetes/{objects,pod_health}.jq "[{kind: \"Pod\", metadata: {ownerReferences: [{name: \"r\"}]},
    status: {containerStatuses: [{restartCount: $1, state: {running: {startedAt: ($3 | ago)}},
      lastState: {terminated: {startedAt: ($3 + $2 | ago), finishedAt: ($3 | ago)}}}]}}]" \
    --argjson revisions '[[{"metadata": {"name": "r"}}]]'
}

nomad() { # EXITS LIFETIME UPTIME [JOB_VERSION]
  keeps_crashing nomad/{jobs,health}.jq "[{JobVersion: ${4:-1}, DesiredStatus: \"run\", Name: \"web[0]\",
    TaskStates: {web: {State: \"running\", Restarts: $1, StartedAt: ($3 | ago),
      Events: [range($1) | {Type: \"Terminated\", Time: ((now - $3 - . * $2) * 1e9)}][:2] | reverse}}}]" \
    --argjson live '[{"Version": 1}]' --argjson running '[[]]'
}

marathon() { # EXITS LIFETIME UPTIME [TASK_MEMBERS [APP_MEMBERS]]
  keeps_crashing marathon/{tasks,health}.jq "($3 + $1 * $2 | ago) as \$version | {app: {\$version, instances: 1, ${5-}
    tasks: [{${4-} id: \"web.instance-a._app.$(($1 + 1))\", \$version, startedAt: ($3 | ago)}]}}"
}

check_engines() { # EXITS LIFETIME UPTIME EXPECTED
  assert_equal "$4 $4 $4" "$(kubernetes "$1" "$2" "$3") $(nomad "$1" "$2" "$3") $(marathon "$1" "$2" "$3")"
}

@test "a task keeps crashing until it has clearly outlasted its previous run" {
  each_row check_engines <<'END'
    2 | 90    | 80   | true
    9 | 900   | 800  | true
    9 | 90    | 200  | false
    5 | 3     | 80   | false
    1 | 90    | 80   | false
    2 | 900   | 80   | false
    9 | 86400 | 400  | false
END
}

@test "the crashes of another version do not count" { assert_equal false "$(nomad 9 90 80 0)"; }

@test "on Marathon, three crashes of an old app count for five minutes, and changes of an instance with data do not" {
  local volume='localVolumes: [{containerPath: "data"}],'
  assert_equal true "$(marathon 3 86400 80)"
  assert_equal false "$(marathon 3 90 80 "$volume")"
  assert_equal true "$(marathon 3 90 80 "$volume" 'lastTaskFailure: {taskId: "web.instance-a._app.3"},')"
}

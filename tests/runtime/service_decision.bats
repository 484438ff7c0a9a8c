#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154 # snippets are expanded later, and harness.bash sets the results of a run
# The decision to keep, update, restart or replace a container, and what --status says about it.
load service

memory='--memory=256m --memory-swap=256m'
present="--restart=always --env=A=1 --cap-add=KILL $memory --cpus=1"

setup_file() {
  new_host
  add_images
  docker tag web:1 web:alias
  deploy "$present web:1 a b"
  assert_log add healthy
  save_host deployed
}

setup() { restore_host deployed; }

# check_plan OLD NEW LINE...: replaces OLD with NEW in the command.
check_plan() {
  local words="$present web:1 a b"
  write_service web "${words/"$1"/$2}"
  web --dry-run
  assert_status 0
  assert_log "${@:3}"
  assert_untouched
}

@test "an edit of the command leads to the least disruptive action" {
  each_row check_plan <<END
    web:1           | web:alias                         | keep
    $memory         | --memory=1g --memory-swap=1g      | update in place | memory: 256m -> 1g
    --cpus=1        | --cpus=0.5                        | update in place | cpus: 1 -> 0.5
    =always         | =on-failure:3                     | update in place | restart: always -> on-failure:3
    --memory=256m   | --memory=128m                     | replace | memory: 256m -> 128m
    $memory         |                                   | replace | memory: 256m -> none
    --cpus=1        |                                   | replace | cpus: 1 -> none
    --cpus=1        | --cpus=2 --env=B=2                | replace | env B: none -> 2 | cpus: 1 -> 2
    swap=256m       | swap=1g                           | update in place | memory-swap: 256m -> 1g
    web:1 a b       | web:alias a c                     | replace | argument 2: b -> c
    a b             | a --cpus=9                        | replace | argument 2: b -> --cpus=9
END
}

check_comparison() { # OLD NEW CHANGE...
  local IFS=$'\n'
  run_bash service/container/changes 'compare_descriptions "$@"; printf "%s\n" "${changes[@]}"' \
    "${1// /$'\n'}" "${2// /$'\n'}"
  assert_equal "${*:3}" "$stdout"
}

@test "differences are listed by the kind of each flag" {
  each_row check_comparison <<'END'
    --user=1                | --user=2                | user: 1 -> 2
    --env=A=1=x --env=B=1   | --env=A=2               | env A: 1=x -> 2 | env B: 1 -> none
    --cap-add=A             | --cap-add=A --cap-add=B | cap-add=B: none -> set
    --init --user=1         | --user=1                | --init: set -> none
    --env=P=x               | --secret-env=P=db       | env P: x -> secret db
    --init                  | --init --secret-env==db | secret db: none -> in a string
    $'--env=A=\t'           | --env=A=1               | env A: \t -> 1
    --dns=a --dns=b         | --dns=b --dns=a         | the order or the number of the options changed
                            | --user=1                | definition changed
END
}

@test "only the real reasons are listed, in the terms of the source" {
  local tag=0123456789abcdef0123456789abcdef own=--label=org.herdc
  each_row check_comparison <<END
    --image=a --image-id=1 --user=1 | --image=b --image-id=1 --user=2 | user: 1 -> 2
    --image=a --image-id=1          | --image=b --image-id=2          | image: a -> b
    --image=a --image-id=1          | --image=a --image-id=2          | image: 1 -> 2
    --image=a --image-id=1          | --image=a:$tag --image-id=2     | image: 1 -> 2
    --image=a --image-id=1          | --image=a:$tag --image-id=      | image: a -> a:$tag
    $own.link.db=10.0.0.1           | $own.link.db=10.0.0.2           | address of db: 10.0.0.1 -> 10.0.0.2
    --memory=1g --memory-swap=1g    | --memory=2g --memory-swap=2g    | memory: 1g -> 2g
    --init                          | --init $own.aliases=www         | aliases: none -> www
END
  local check="$own.check=HTTP\\ 80\\ 500\\ 0\\ 2\\ localhost\\ /"
  run_bash service/container/changes 'compare_descriptions "$@"; printf "%s\n" "${changes[@]}"' "$check" "${check}up"
  assert_equal 'health.path: / -> /up' "$stdout"
  run_bash service/container/changes 'compare_descriptions "$@"; echo "${changes[@]}"' \
    --init $'--no-healthcheck=true\n'"$check"
  assert_output 'health.protocol: none -> HTTP'
  refute_output no-healthcheck
}

@test "an unchanged service is left alone, without waiting" {
  docker fake set web started=2020-01-01T00:00:00.5Z
  web --json
  assert_status 0
  assert_web_report '"running":true,"action":"keep"'
  assert_untouched
  refute_called 'sleep *'
}

@test "a higher limit is applied in place, and going back then replaces the container" {
  deploy "${present//256m/512m} --restart=unless-stopped web:1 a b"
  refute_called 'docker @(create|stop|start) *'
  assert_equal 536870912 "$(docker fake get web memory)"
  assert_containers web:running:unless-stopped:web:1

  write_service web "$present --env=FAKE=exit-1 web:1 a b"
  web
  assert_status 1
  assert_containers web:running:unless-stopped:web:1 web.failed:exited:no:web:1 # not the policy of its label

  check_plan always unless-stopped replace 'memory: 512m -> 256m'
}

@test "a new limit of memory replaces the container, and one of CPUs does not" {
  docker fake set web memory=0 memory-swap=0 cpus=0 label.org.herdc.definition=$'--image=web:1\n--restart=always'
  web --dry-run
  assert_output 'web: replace' 'memory: none -> 256m'

  docker fake set web memory=268435456 memory-swap=268435456
  web --dry-run
  assert_log 'update in place' 'cpus: none -> 1'
}

@test "manual changes are undone in place" {
  docker update --memory=1g --memory-swap=1g --restart=no web
  docker rename web other
  web
  assert_log 'update in place' 'name: other -> web' 'memory: 1g -> 256m' 'restart: no -> always' healthy
  refute_called 'docker @(create|stop|start) *'
  assert_containers web:running:always:web:1
  assert_equal 268435456 "$(docker fake get web memory)"
}

@test "a swap limit that the kernel does not support is no difference" {
  docker fake set web memory-swap=-1
  docker fake info SwapLimit false
  web --dry-run
  assert_log keep
}

@test "a stopped container is started again" {
  docker fake set web state=exited exit_code=137
  web
  assert_log restart 'state: exited, exit code 137' healthy
  assert_containers web:running:always:web:1
  refute_called 'docker create *'
}

@test "a restart replaces the container once for each ID" {
  web --restart=7
  assert_log replace 'a restart was requested' healthy
  web --restart=7 --dry-run
  assert_log keep
}

check_refusal() { # COMMAND MESSAGE
  restore_host deployed
  eval "$1"
  web
  assert_status 2
  assert_output "$2"
  assert_untouched
}

@test "a container that must not be touched is refused" {
  each_row check_refusal <<'END'
    docker fake set web state=paused                            | container web is paused; run `docker unpause web`
    docker rm --force web; docker run --detach --name=web web:1 | container web is not managed by service web
    fail_docker '*'                                             | Docker is not responding: Error response from daemon
END
}

check_status() { # FIELDS STATUS TEXT...
  restore_host deployed
  # shellcheck disable=SC2086 # several fields
  docker fake set web $1
  web --status
  assert_status "$2"
  assert_output "${@:3}"
}

@test "--status" {
  each_row check_status <<'END'
    restarts=3 started=2020-01-01T00:00:00.5Z | 0 | health none, started 2020-01-01T00:00:00, definition up to date
    health=unhealthy                          | 3 | running, health unhealthy
    restarts=3                                | 1 | Docker has restarted the container 3 times
    cpus=5                                    | 1 | definition out of date (update in place)
END
}

@test "--dry-run with --json reports the container, and fetches no image" {
  docker fake set web restarts=4
  web --dry-run --json
  assert_output '"running":true,"restart_count":"4",' "\"image\":\"$(docker fake get web image)\"" \
    '"health":"crash loop","action":"keep"}'

  docker rm --force web
  write_service web "$present missing:1"
  web --dry-run --json
  assert_status 0
  assert_web_report '"health":"absent","needs_image":true,"missing_images":["missing:1"],"action":"add"'
}

@test "a run reports the uptime of a new container, even if an earlier run has started it" {
  docker fake set web started=2999-01-01T00:00:00.5Z # as if the clock had been set back
  web --json
  assert_output '"uptime_seconds":"0"'
}

@test "an update in place is undone if the container is unhealthy, except for a raised limit" {
  local raised=${present//256m/512m}
  write_service web "${raised/cpus=1/cpus=0.01} web:1 a b"
  on_docker --after --nth=1 'update *' 'docker fake set web state=exited'
  web
  assert_status 1
  assert_equal '1000000000 536870912' "$(docker fake get web cpus) $(docker fake get web memory)"
}

@test "a restart policy is compared as Docker shows it" {
  run_bash docker/flags 'to_inspected_unit restart on-failure:0; echo "$REPLY"'
  assert_equal on-failure "$stdout"
}

#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# The probe.
load harness
load deploy

ALL=('service:web=core/web.sh --dry-run' 'service:api=core/api.sh --dry-run' 'service:db=core/db.sh --dry-run')

setup_file() {
  local name
  new_locked_host
  docker fake image app:1
  for name in web api db; do
    write_service $name '--restart=always app:1'
    run_script core/$name.sh
    assert_status 0
  done
  save_host deployed
}

setup() { restore_host deployed; }

# probe ENTRY...: without taking the lock.
probe() { deploy probe '' '' R "$@"; }

# assert_call_count GLOB COUNT
assert_call_count() { assert_equal "$1: $2" "$1: $(calls "$1" | wc -l)"; }

@test "Docker is asked once about all services, and a difference is still found" {
  write_service api '--restart=always --env=A=1 app:1'
  docker stop db
  probe "${ALL[@]}"
  assert_status 0
  assert_report_has service web '"action":"keep"'
  assert_report_has service api '"action":"replace"'
  assert_report_has service db '"health":"exited"'
  assert_report container web '"service":"web","running":true,"health":"running","image":"app:1"'
  assert_report container db '"service":"db","health":"exited","image":"app:1"'
  assert_call_count 'docker ps *' 1
  assert_call_count 'docker container inspect *' 1
  assert_call_count 'docker *' 3
}

@test "services that are new to the host do not list the containers again" {
  write_service new1 app:1
  write_service new2 app:1
  probe 'service:new1=core/new1.sh --dry-run' 'service:new2=core/new2.sh --dry-run'
  assert_report_has service new1 '"action":"add"'
  assert_report_has service new2 '"action":"add"'
  assert_call_count 'docker ps *' 2 # the admission precedes the wait for the lock, and needs a list of its own
  assert_call_count 'docker container inspect *' 1
}

@test "a deleted job is found through its timer if it has no container" {
  write_file "$OWNER/services/backup"
  probe "${ALL[@]}"
  refute_output '"backup"'
  write_file "$HERD_ROOT/etc/systemd/system/herd-shop-job-backup.timer"
  probe "${ALL[@]}"
  assert_report container backup '"service":"backup","health":"absent"'
}

@test "health checks run concurrently" {
  docker fake set web label.org.herdc.definition= 'label.org.herdc.check=TCP 1 1000 0 1 web /'
  docker fake set api label.org.herdc.definition= 'label.org.herdc.check=TCP 2 1000 0 1 api /'
  mkfifo "$FAKE"/port{1,2}
  # Each of the two requests succeeds only while the other one is in progress.
  stub perl '[[ $* == *send_request* ]] || { real perl "$@"; return; }
    { echo >&6 && read -r -t 20 <&5; } 5<>"$FAKE/port$6" 6<>"$FAKE/port$((3 - $6))"'
  probe "${ALL[@]::2}"
  assert_report_has service web '"health":"healthy"'
  assert_report_has service api '"health":"healthy"'
}

@test "the set-up, the services and the host are examined at once, and reported in this order" {
  mkfifo "$FAKE"/{ops,web}
  # Both scripts wait for the check of the host's memory.
  write_file "$GENERATED/wait.sh" 'read -r -t 20 <>"$FAKE/${*: -1}" && echo "{\"met\":\"${*: -1}\"}"'
  stub dmesg 'real timeout 20 tee "$FAKE"/{ops,web} <<<""'
  probe --checks 'setup:ops=wait.sh ops' 'service:web=wait.sh web'
  assert_output $'{"met":"ops"}\n{"met":"web"}\n{"kind":"container"'
}

@test "if the examination of the host fails, the probe still waits for the scripts, prints all reports, and fails" {
  stub df 'echo "1 ( 1 1"'
  probe --checks "${ALL[0]}"
  assert_status 1
  assert_report_has service web '"action":"keep"'
  assert_output '"kind":"container"'
}

@test "a script that fails is reported, without its secrets, and the others still run" {
  local kind entries=()
  write_file "$WORK/secrets/key" hunter2
  write_file "$GENERATED/errexit.sh" 'set -euo pipefail' false 'echo "{\"kind\":\"went on\"}"'
  write_file "$GENERATED/noisy.sh" 'echo "key: $(<"$HERD_SECRETS/key") $*" >&2; exit 2'
  write_file "$GENERATED/reported.sh" 'echo "{\"kind\":\"own\",\"resource\":\"r\",\"error\":\"hunter2\"}"; exit 1'
  for kind in service members; do # the first kind runs in a fork, and the second in a new Bash
    entries+=("$kind:a=errexit.sh" "$kind:b=noisy.sh 'x  y'" "$kind:c=reported.sh")
  done
  probe "${entries[@]}" "${ALL[0]}"
  assert_status 0
  for kind in service members; do
    assert_report $kind a '"error":"the script exited with status 1"'
    assert_report $kind b '"error":"key: ******** --json x  y"'
  done
  assert_report own r '"error":"********"'
  assert_report_has service web '"action":"keep"'
  refute_output '"resource":"c"'
  refute_output 'went on'
  refute_output hunter2
}

@test "more services than run at once are reported in their order" {
  local name entries=() expected=''
  write_file "$GENERATED/say.sh" 'echo "{\"n\":$2}"'
  for name in {1..10}; do
    entries+=("service:s$name=say.sh $name")
    expected+="{\"n\":$name}"$'\n'
  done
  probe "${entries[@]}"
  assert_output "$expected"
}

@test "what is skipped without Docker, or before the first launch" {
  stub curl
  stub jq
  write_file "$RELEASES/launched-old"
  write_file "$GENERATED/say.sh" 'echo "{\"said\":\"$2\"}"'
  write_file "$GENERATED/prepare.sh" 'echo "{\"needs_docker\":true}"'
  fail_docker 'ps *'
  probe setup:ops=prepare.sh {service:web,members:web,launcher:new}'=say.sh no' 'launcher:old=say.sh old' \
    'agent:pool=say.sh agent'
  assert_output '"said":"old"' '"said":"agent"'
  refute_output '"said":"no"'
  refute_output '"kind":"container"'

  probe
  assert_status 0
  assert_report_has container docker 'out of luck'
}

@test "the files, the data, the strangers and the proxies of the host" {
  write_file "$GENERATED/file" a
  (cd "$GENERATED" && sha256sum file >SHA256SUMS)
  deploy deliver R web
  write_file "$OWNER/drained"
  write_file "$HERD_ROOT/run/herd/shop.drained" lb/web/ops2
  write_file "$HERD_ROOT/srv/full/row"
  write_file "$OWNER/volumes/store" "rows $HERD_ROOT/srv/full"
  docker run --detach --name=store --mount=type=bind,source="$HERD_ROOT/srv/full",target=/a \
    --mount=type=bind,source="$HERD_ROOT/etc",target=/b,readonly --mount=source=empty,target=/c app:1 \
    >"$OWNER/services/store"
  docker run --detach --name=lb app:1
  docker run --detach --name=mesos-1 app:1
  docker create --name=stopped app:1
  mkdir "$GENERATED/haproxy"
  touch "$GENERATED"/haproxy/{lb.routes,lb.settings,stopped.routes}
  use_fake_haproxy
  set_haproxy servers=web/ops1 web/ops1.health=DOWN

  probe
  assert_report files ops1 '"action":"keep","linked":["web"],"drained":["lb/web/ops2"],"is_drained":true'
  assert_report_has container store '"service":"store","volumes":["rows"],'
  assert_report container lb '"running":true,"health":"running","image":"app:1"'
  assert_report routes lb '"notes":["web"]'
  refute_output mesos-1
  refute_output stopped
  assert_call_count 'docker container inspect *' 2 # the second one is for lb, which has no record here

  write_file "$OWNER/transient/store" "$HERD_ROOT/srv/full"
  probe
  assert_report_has container store '"service":"store","transient":["rows"],'

  docker fake info DockerRootDir /docker
  docker update --memory=256m --memory-swap=256m --cpus=0.5 web
  deploy measure
  assert_report usage web '"name":"cpu","used":"15","limit":"500"'
  assert_report usage web '"name":"memory","used":"10485760","limit":"268435456"'
  assert_report usage store '"name":"memory","used":"10485760"'
  assert_report usage store '"name":"disk","subject":"/a","used":"10","limit":"100"'
  assert_report usage '' '"name":"disk","subject":"/docker","used":"10","limit":"100"'
  refute_output lb
}

@test "a probe takes the lock, and previews a take-over without changing the records" {
  rm "$LOCK"
  write_file "$OWNER/history" 'shop ops1 shop::OLD'
  deploy probe '{}' '' R "${ALL[0]}"
  assert_status 5
  refute_file "$LOCK"

  deploy probe --take-over '{}' '' R "${ALL[0]}"
  assert_report files ops1 '"action":"update"'
  assert_report_has service web '"action":"keep"'
  assert_file "$LOCK" $'mine {}\nshop::ID'
  assert_file "$OWNER/history" 'shop ops1 shop::OLD'
}

@test "the checks of the services and of Docker's directory run only on request" {
  write_service web '--restart=always app:1' 'declared_checks() { run_check queue 10 false; }'
  docker fake info DockerRootDir /docker
  stub df 'echo 95 5 1 99'
  on_docker 'exec *' 'echo stalled; exit 1'
  probe "${ALL[@]}"
  refute_output '"kind":"check"'

  probe --checks 'service:web=core/web.sh --status'
  assert_status 0
  assert_report check web '"name":"queue","failed":true,"summary":"stalled"'
  assert_report_has check '' '"name":"space","subject":"/docker","failed":true'
}

# log_kill SERVICE LIMIT_IN_KIB|host: appends what Linux 6 logs when it kills a process of the container.
log_kill() {
  local cgroup constraint=CONSTRAINT_NONE,nodemask='(null)',cpuset=/,mems_allowed=0,global_oom
  cgroup=/system.slice/docker-$(docker fake get "$1" id).scope
  if [[ $2 != host ]]; then
    echo "memory: usage $2kB, limit $2kB, failcnt 20"
    constraint=CONSTRAINT_MEMCG,nodemask='(null)',cpuset=/,mems_allowed=0,oom_memcg=$cgroup
  fi
  echo "oom-kill:constraint=$constraint,task_memcg=$cgroup,task=tail,pid=7,uid=0"
} >>"$FAKE/kernel.log"

@test "kills for lack of memory are a failed check, until the limit is raised" {
  local killed='"name":"memory","failed":true,"summary":"the kernel has killed'
  docker fake set web memory=33554432
  docker fake set db memory=67108864
  log_kill web 32768
  log_kill db 32768
  log_kill api host
  log_kill web 32768
  probe --checks "${ALL[@]}"
  assert_report_has check web "$killed 2 of its processes in the last hour, at its memory limit of 32MiB"
  assert_report_has check api "$killed 1 of its processes in the last hour, because the host ran out of memory"
  refute_output '"resource":"db","is_forecast"'

  mkdir -p "$HERD_ROOT/run/systemd/journal"
  mv "$FAKE/kernel.log" "$FAKE/journal"
  stub journalctl 'cat "$FAKE/journal"'
  probe --checks "${ALL[@]}"
  assert_report_has check web "$killed 2 of"
}

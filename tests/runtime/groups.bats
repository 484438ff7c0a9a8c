#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# core/GROUP-up.sh and core/herd.retire.sh.
load harness

state=$HERD_ROOT/var/lib/herd
owners=$state/owners
units=$HERD_ROOT/etc/systemd/system

# write_member NAME HOSTS STATUS: declares a service, whose script prints its arguments.
write_member() {
  write_file "$GENERATED/core/ops-up.d/$1.conf" "services+=('$1 $2')"
  write_file "$GENERATED/core/$1.sh" '#!/bin/sh' "echo $1 \"\$@\"; exit $3"
  chmod +x "$GENERATED/core/$1.sh"
}

# deploy NAME [FLAG...]: starts a container of this deployment.
deploy() { docker run --detach --name="$1" "${@:2}" app:1 >>"$owners/shop/services/${1%.*}"; }

setup_file() {
  new_host
  local head=('set -euo pipefail' 'source "$GENERATED/runtime/import.sh"')
  write_file "$GENERATED/core/ops-up.sh" "${head[@]}" 'import group/main' 'group=ops has_services=yes' 'group_main "$@"'
  write_file "$GENERATED/core/retire.sh" "${head[@]}" 'import group/retire' 'at_host() { :; }' 'retire_main "$@"'
  write_file "$owners/shop/history" 'shop ops1 shop::ID'
  write_file "$owners/shop/services/web"
  write_member web 'ops1 ops2' 0
  write_member far ops2 2
  docker fake image app:1 id=sha256:1
  deploy web
  docker run --detach --name=stranger --label=org.herdc.{cluster=shop,service=stranger} app:1
  save_host group
}

setup() { :; } # each test or row restores the host that it needs

check_group() { # PREPARATION OPTIONS STATUS OUTPUT [CONTAINERS]
  restore_host group
  eval "$1"
  # shellcheck disable=SC2086 # the options are split on purpose
  run_script core/ops-up.sh $2
  assert_status "$3"
  # shellcheck disable=SC2053 # it is a pattern
  [[ ${output//$'\n'/;} == $4 ]] || fail "expected: $4"
  if [[ -n ${5-} ]]; then
    assert_equal "$5" "$(docker ps --all --format '{{.Names}}' | paste -sd ' ')"
  fi
}

# blocking NAME: makes a service a job that must succeed.
blocking() { echo "blocking_jobs+=($1)" >>"$GENERATED/core/ops-up.d/$1.conf"; }

@test "the scripts of this host run in order, and the worst status counts" {
  each_row check_group <<'END'
    write_member a ops1 3; write_member z ops1 2 | --wait 5      | 2 | a --wait 5;web --wait 5;z --wait 5
    write_member a ops1 1; blocking a            |               | 1 | a;*job a did not succeed; the remaining *skipped
    write_member a ops1 1; blocking a            | --status      | 1 | a --status;web --status
    rm -r "$GENERATED/core/ops-up.d"             | --prune       | 2 | *ops-up.d is missing; copy the whole *
    :                                            | --start | 2 | *--start applies to a single service*
    :                                            | --help        | 0 | Usage: ops-up.sh *
END
}

@test "in a release, each service runs the script that has last deployed it" {
  restore_host group
  write_member new ops1 1
  mkdir -p "$state/releases/shop"
  cp -a "$GENERATED" "$state/releases/shop/0123"
  write_file "$state/releases/shop/services/web/core/web.sh" '#!/bin/sh' 'echo earlier'
  chmod +x "$state/releases/shop/services/web/core/web.sh"
  GENERATED=$state/releases/shop/0123 run_script core/ops-up.sh
  assert_equal $'ops1 new: skipped, because its first deployment has not finished\nearlier' "$output"
}

# gated NAME: starts a container whose gate objects, and prints its last flags and its image.
gated() {
  deploy "$1" $'--label=org.herdc.gate=app:1 sha256:1 \n/gate\nzk'
  write_file "$state/hosts/$1" '# Written by herdc.' '10.0.0.2 ops2'
  on_docker 'run *' 'echo "${*: -10:3}"; exit 1'
}

# running_job NAME
running_job() { deploy "$1" --label=org.herdc.job=key && write_file "$state/jobs/$1/definition"; }

@test "orphans are listed, and removed only on request" {
  each_row check_group <<'END'
    deploy old         |                   | 0 | web;ops1 old: remove: container old is no longer * | old stranger web
    deploy old         | --prune --dry-run | 0 | *--prune removes it and keeps its data             | old stranger web
    deploy a; deploy b | --remove a        | 0 | ops1 a: removed; data is kept                      | b stranger web
    running_job j      | --remove j        | 3 | *j was not removed: the job is still running       | j stranger web
    gated zk           | --remove zk       | 3 | *=ops2:10.0.0.2 --entrypoint=/gate sha256:1; use * | zk stranger web
    write_member far ops2 0; deploy far | --prune --skip-gate=far | 0 | *far --leave --skip-gate=far | far stranger web
END
}

@test "pruning deletes secrets and claims, but neither data nor the successes of a job" {
  restore_host group
  running_job old
  docker stop old
  deploy old.failed --mount=target=/anonymous
  write_file "$state/jobs/old/succeeded" key
  write_file "$state/secrets/old/pw" secret
  write_file "$owners/shop/volumes/old" 'pg /srv/old'
  write_file "$owners/shop/services/agent:"
  run_script core/ops-up.sh --prune
  assert_status 0
  refute_called 'docker rm *--volumes*'
  assert_equal \
    'jobs/old/succeeded secrets/* owners/shop/services/agent: owners/shop/services/web owners/shop/volumes/old' \
    "$(cd "$state" && echo jobs/old/* secrets/* owners/shop/*/*)"
}

@test "a retired host keeps only the data, and what belongs to others" {
  restore_host group
  local rules=$HERD_ROOT/etc/herd/firewall name
  mkdir -p "$HERD_ROOT/run/systemd/system" "$state"/{releases/shop,releases/shop-qa,agent}
  for name in shop shop-qa; do
    write_file "$units/herd-$name-ops.service" "ExecStart=$state/tree/$name/core/ops-up.sh"
    write_file "$rules/$name.agent.rules" "4 -A HERD-INPUT $name"
    printf '%s\n' "# herd begin $name" "# herd end $name" >>"$HERD_ROOT/etc/hosts"
  done
  rm "$GENERATED/core/web.sh"
  write_file "$rules/load"
  write_file "$owners/shop/services/agent:"
  write_file "$owners/shop/volumes/edge" "- $state/data/edge"
  write_file "$state/data/edge/acme/lock"
  write_file "$state/data/edge/other"

  run_script core/retire.sh --help
  assert_output 'Remove cluster shop from this host'
  run_script core/retire.sh --dry-run
  assert_output 'ops1: remove: the secrets, units, rules and generated files of shop'
  gated zk
  run_script core/retire.sh
  assert_status 3
  [[ -d $state/releases/shop ]]

  run_script core/retire.sh --skip-gate=zk
  assert_output 'ops1: retired; the data is kept'
  assert_containers stranger:running:no:app:1
  assert_called 'systemctl disable --quiet --now nomad.service'
  assert_file "$HERD_ROOT/etc/hosts" $'127.0.0.1 localhost\n# herd begin shop-qa\n# herd end shop-qa'
  assert_equal 'agent* releases/shop-qa data/edge/other owners/shop/volumes/edge' \
    "$(cd "$state" && echo agent* releases/* data/*/* owners/shop/*/*)"
  assert_equal "$units/herd-shop-qa-ops.service $rules/shop-qa.agent.rules" "$(echo "$units"/herd-* "$rules"/*.rules)"
}

@test "a retired host keeps no adopted container, and only the holds that someone else needs" {
  restore_host group
  rm "$GENERATED/core/web.sh"
  docker create --name=web.pre-herd app:1
  docker create --name=p-left-1 app:1 >"$owners/shop/replaced"
  docker create --name=wiki.pre-herd app:1
  write_file "$owners/blog/services/wiki"
  write_file "$state/held-packages" containerd docker.io
  stub apt-mark '[[ $1 != showhold ]] || printf "%s\n" docker.io runc'
  printf '%s\n' '# herd begin blog' '# herd end blog' >>"$HERD_ROOT/etc/hosts"

  run_script core/retire.sh
  assert_containers stranger:running:no:app:1 wiki.pre-herd:created:no:app:1
  refute_called 'docker rm *--volumes*'
  refute_called 'apt-mark *'

  write_file "$HERD_ROOT/etc/hosts" '# herd begin shop' '# herd end shop'
  run_script core/retire.sh
  assert_equal 'apt-mark unhold docker.io' "$(calls 'apt-mark unhold *')"
}

@test "a service in after_start is judged when another one needs its health, or at the end" {
  restore_host group
  local name
  for name in one two three; do
    write_member "$name" ops1 '$(case $* in *judge | "") echo 0 ;; *) echo 3 ;; esac)'
  done
  echo 'comes_after[two]=one comes_after_start[two]=one comes_after[three]=two' >>"$GENERATED/core/ops-up.d/two.conf"
  run_script core/ops-up.sh
  assert_status 0
  assert_equal 'one --trial=brief;web;two --trial=start;two --trial=judge;three;one --trial=judge' "${stdout//$'\n'/;}"
}

@test "a retry at boot runs only the scripts that could not run" {
  restore_host group
  write_member db ops1 2
  HERD_BOOT=yes run_script core/ops-up.sh
  assert_status 2
  write_member db ops1 0
  HERD_BOOT=yes run_script core/ops-up.sh
  assert_equal db "$stdout"
  HERD_BOOT=yes run_script core/ops-up.sh
  assert_equal $'db\nweb' "$stdout"
}

# --- The watcher ---

# add_services: `db` starts after `web`, `old` is no longer declared, `idle` is stopped, and the job `sweep` runs.
add_services() {
  restore_host group
  write_member db ops1 0
  echo 'comes_after[db]=web' >>"$GENERATED/core/ops-up.d/db.conf"
  write_member sweep ops1 0
  mkdir -p "$state/jobs/sweep"
  deploy db --restart=unless-stopped
  deploy old --restart=always
  deploy idle --restart=unless-stopped
  deploy sweep
  docker stop idle
  write_file "$HERD_ROOT/proc/self/mountinfo" mounts
}

shut_down() {
  stub systemctl 'echo stopping'
  run_script core/ops-up.sh --shutdown
  assert_status 0
}

# watch: runs the watcher until it waits, and sets `started` to the containers that it has started.
watch() {
  stub systemctl "[[ \$1 != is-active ]] || return ${docker_status:-0}"
  stub systemd-escape 'echo mnt-db.mount'
  stub sleep 'exit 0'
  run_script core/ops-up.sh --watch=watcher.service
  assert_status 0
  started=$(sed -n 's/^ops1: starting //p' <<<"$stdout" | paste -s -d ' ')
}

@test "only a shutdown stops the containers, in reverse start order, and the next boot starts them" {
  add_services
  run_script core/ops-up.sh --shutdown
  refute_called 'docker *'

  fail_docker 'stop web'
  shut_down
  assert_equal "$(printf 'docker stop %s\n' old db web sweep)" "$(calls 'docker stop *')"
  assert_file "$state/jobs/sweep/interrupted" "$(docker fake get sweep id)"

  fail_docker "start $(docker fake get db id)"
  watch
  assert_equal 'db old' "$started"
  clear_docker_rules
  watch
  assert_equal db "$started"
  assert_file "$HERD_ROOT/run/systemd/system/watcher.service.d/disks.conf" $'[Unit]\nAfter=mnt-db.mount'
  docker stop db
  watch
  assert_equal '' "$started"
}

check_watcher() { # PREPARATION STARTED
  add_services
  docker fake set db state=exited has_start_error=yes
  eval "$1"
  watch
  assert_equal "${2-}" "$started"
}

check_delay() { # FILE_SYSTEM CHANGES PAUSES
  add_services
  stub systemctl
  stub systemd-escape 'echo mnt-db.mount'
  stub sleep "((++pauses > $2)) || echo \"\$pauses 1 0:1 / /mnt rw - $1 none rw\" >>\"\$HERD_ROOT/proc/self/mountinfo\""
  run_bash group/watcher 'pauses=0; load_project; set_host ops1; require_ownership; watch_mounts watcher.service'
  assert_equal "$3" "$(calls 'sleep *' | wc -l)"
}

@test "the watcher handles a new disk at once, and a series of new containers afterwards" {
  each_row check_delay <<'END'
    ext4    | 3  | 1
    overlay | 3  | 4
    overlay | 99 | 6
END
}

check_undone_change() { # PREPARATION PAUSES
  add_services
  stub systemctl
  stub systemd-escape 'echo mnt-db.mount'
  eval "$1"
  # The table has one more container during the first pause, if the file `flicker` exists.
  stub sleep 'table=$HERD_ROOT/proc/self/mountinfo
    ((++pauses < 9)) || exit 1
    sed -i /overlay/d "$table"
    if ((pauses == 1)) && [[ -e $FAKE/flicker ]]; then echo "1 1 0:1 / /mnt rw - overlay none rw" >>"$table"; fi'
  run_bash group/watcher 'pauses=0; load_project; set_host ops1; require_ownership; watch_mounts watcher.service'
  assert_status 0
  assert_equal "$2" "$(calls 'sleep *' | wc -l)"
}

@test "the watcher examines a container that has started and failed, although the mounts are as before" {
  each_row check_undone_change <<'END'
    touch "$FAKE/flicker"                               | 3
    docker fake set db state=exited has_start_error=yes | 1
END
}

lock_db() { mkdir -p "$HERD_ROOT/run/herd" && exec 6>"$HERD_ROOT/run/herd/shop-db.lock" && flock 6; }

@test "the watcher starts only the containers that Docker has failed to start" {
  each_row check_watcher <<'END'
    :                             | db
    docker update --restart=no db |
    docker_status=3               |
    lock_db                       |
END
}

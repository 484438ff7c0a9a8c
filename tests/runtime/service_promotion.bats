#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2030,SC2031,SC2154
# The promotion of a surge container, which becomes the service's container without a second start.
load service

state=$HERD_ROOT/var/lib/herd
mounted_names=$state/mounted-hosts/web
run_flags="--restart=always --mount=type=bind,source=$state/secrets/web,target=/run/secrets,readonly
  --mount=type=bind,source=$mounted_names,target=/etc/hosts"
settings='secret_names=(key) secret_files=("")'
old=web:running:always:web:1
new=web:running:always:web:2
surge=web.surge:running:no:web:2

setup_file() {
  new_host
  add_images
  write_file "$FAKE/secrets/key" first
  export HERD_SECRETS=$FAKE/secrets
  deploy "$run_flags web:1" "$settings"
  write_service web "$run_flags web:2" "$settings"
  save_host outdated
  web --surge
  assert_containers "$old" "$surge"
  save_host surged
}

setup() { restore_host surged; }

@test "a service with data gets a surge container only if it may share its volumes" {
  local flags_with_data="--restart=always --mount=type=bind,source=$HERD_ROOT/srv/data,target=/data"
  local data="directories() { directory '$HERD_ROOT/srv/data' 0:0 0755 volume=data; }"
  restore_host outdated
  deploy "$flags_with_data web:1" "$data"
  write_service web "$flags_with_data web:2" "$data"
  web --surge
  assert_containers "$old"

  write_service web "$flags_with_data web:2" "$data; shares_volumes=yes"
  web --surge
  assert_containers "$old" "$surge"
  web --keep-surge
  assert_containers "$new"
}

@test "the surge container takes the name and the restart policy, and has the service's files" {
  web --keep-surge --json
  assert_status 0
  assert_output '"promoted":true'
  assert_containers "$new"
  refute_called 'docker @(create|start) *'
  assert_equal "$state/secrets/web" "$(docker fake get web mount./run/secrets)"
  assert_equal web "$(ls "$state/secrets")"
  [[ $(calls '@(sync --file-system|docker stop) *') == sync*'docker stop web'*sync* ]] || fail 'a barrier is missing'

  web --end-surge
  assert_containers "$new"
  web --status
  assert_status 0
}

check_second_start() { # BEFORE_THE_SURGE BEFORE_THE_UPDATE [OPTION]
  restore_host outdated
  eval "$1"
  web --surge
  eval "$2"
  web --keep-surge --json "${@:3}"
  assert_status 0
  refute_output '"promoted"'
  assert_called 'docker start web'
  web --end-surge
  assert_containers "$new"
}

@test "a surge container that differs from the service's next one is not promoted" {
  each_row check_second_start <<'END'
    echo second >"$FAKE/secrets/key"                                     | :
    write_service web "$run_flags web:2" "$settings; secret_file key mode=0440" | :
    write_service web "$run_flags --network-alias=www web:2" "$settings" | :
    : | echo second >"$FAKE/secrets/key"
    : | write_service web "$run_flags --cpus=1 web:2" "$settings"
    : | echo '10.9.9.9 db' >>"$mounted_names"
    : | docker stop web.surge
    : | : | --restart=later
END
}

check_rollback() { # FAULT
  restore_host surged
  eval "$1"
  web --keep-surge --wait=0
  assert_status 1
  assert_containers "$old" "$surge"
  refute_called 'docker stop web.surge'
}

@test "after a failure, the surge container keeps running beside the previous one" {
  each_row check_rollback <<'END'
    fail_docker --after 'stop web'
    fail_docker 'rename web.surge web'
    fail_docker --nth=1 'update --restart=always web'
    on_docker --after 'rename web.surge web' 'signal_script TERM'
    docker fake set web.surge health=unhealthy; on_docker 'exec *' 'exit 1'
END
}

check_kill() { # CALL
  restore_host surged
  on_docker --after "$1" 'signal_script KILL'
  web --keep-surge
  assert_status 137
  clear_docker_rules
  save_host killed
  web --keep-surge
  assert_status 0
  assert_containers "$new"
  refute_called 'docker create *'

  restore_host killed
  deploy "$run_flags web:1" "$settings"
  assert_containers "$old"
}

@test "a promotion that was killed is completed by the same script, and undone by the previous one" {
  each_row check_kill <<'END'
    update --restart=no web
    stop web
    rename web web.prev
    rename web.surge web
    update --restart=always web
END
}

@test "recovery first starts the container that a promotion has stopped" {
  docker update --restart=no web
  docker stop web
  fail_docker 'create *'
  web
  assert_status 1
  assert_containers "$old" "$surge"
}

@test "with isolation, a surge container never has the MAC address of a promoted one" {
  local version addresses=''
  local isolated='is_isolated=yes networks=(default); prepare_network() { :; }; commit_network() { :; }'
  docker network create herd-shop
  for version in 1 2 3; do
    write_service web "$run_flags --network=herd-shop --env=V=$version web:2" "$settings; $isolated"
    web --surge
    web --keep-surge
    addresses+=" $(docker fake get web flags | sed -n 's/^--mac-address=.*://p')"
  done
  assert_equal ' 01 02 01' "$addresses"
}

#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# The facts that the forks of a session inherit.
load service

run_flags='--restart=always --network=herd-shop --mount=type=volume,source=rows,target=/rows'
settings='networks=(default); directories() { named_volume rows 0:0 0750 volume=rows; }'

setup_file() {
  new_host
  add_images
  mkdir -p "$HERD_ROOT/run"
  deploy "$run_flags web:1" "$settings"
  write_service web "$run_flags web:2" "$settings"
  save_host outdated
}

setup() { restore_host outdated; }

# in_session CODE [OPTION...]: reads the facts, runs CODE, and then runs the script in a fork with a new log of calls.
in_session() {
  write_file "$GENERATED/session.sh" 'set -euo pipefail' 'source "$GENERATED/runtime/import.sh"' \
    'import service/main host/facts' 'load_project; set_host ops1; read_facts; refresh_facts --for-update' "$1" \
    ': >"$FAKE/calls"' '(source "$GENERATED/core/web.sh" "$@")'
  run_script_as 0 session.sh "${@:2}"
}

@test "an update asks again only for what may have changed" {
  in_session :
  assert_status 0
  assert_containers web:running:always:web:2
  assert_equal 'image ps volume create update stop rename rename update start container logs rm' \
    "$(calls '@(docker|ip|iptables) *' | cut -d ' ' -f 2 | xargs)"
}

check_change() { # CHANGE STATUS MESSAGE
  restore_host outdated
  in_session "$1"
  assert_status "$2"
  assert_output "$3"
}

@test "no guard decides on a fact from before its lock" {
  each_row check_change <<'END'
    docker run --detach --name=other --mount=type=volume,source=rows,target=/x web:1 | 2 | other writes to rows
    docker rm --force web; docker run --detach --name=web web:1 | 2 | container web is not managed
    docker volume rm rows                                       | 2 | which no longer exists
    docker fake set web state=paused                            | 2 | container web is paused
END
}

@test "a container that is kept is inspected again" {
  write_service web "$run_flags web:1" "$settings"
  in_session 'docker update --restart=no web'
  assert_output 'restart: no -> always'
}

check_reloaded() { # CHANGE
  restore_host outdated
  in_session "$1"
  assert_status 0
  assert_called iptables-restore
}

@test "the snapshot of the firewall expires, and does not hide a load that has failed" {
  each_row check_reloaded <<'END'
    : >"$FAKE/iptables"; sleep 60
    rm "$firewall_state"
END
}

@test "a restart of dockerd outdates its settings" {
  mkdir "$FAKE/moved"
  in_session 'docker fake info DockerRootDir "$FAKE/moved"; echo 2 >"$HERD_ROOT/run/docker.pid"'
  assert_called "sync --file-system -- * $FAKE/moved"
}

@test "forks share Docker's data directory until dockerd restarts, but no setting that a reload changes" {
  docker fake info DockerRootDir /data/docker
  run_bash docker/client 'use_session_cache "$FAKE"
    for pid in 7 7 8; do
      echo "$pid" >"$dockerd_pid_file"
      (docker_setting DockerRootDir && docker_setting LiveRestoreEnabled)
    done
    rm "$dockerd_pid_file"'
  assert_equal '2 3' "$(calls 'docker info *Root*' | wc -l) $(calls 'docker info *Live*' | wc -l)"
}

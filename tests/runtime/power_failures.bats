#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2030,SC2031,SC2154
# Write barriers, images that arrive, and damaged secrets. light/power-failure cuts the power of a real file system.
load service

state=$HERD_ROOT/var/lib/herd
docker_root=$HERD_ROOT/var/lib/docker
layers=$docker_root/image/overlay2/layerdb/sha256
secret='secret_names=(key) secret_files=("")'
copy=$state/secrets/web/key

setup_file() {
  new_host
  add_images
  mkdir -p "$layers/old"
  docker fake info DockerRootDir "$docker_root"
  write_file "$FAKE/secrets/key" first
  HERD_SECRETS=$FAKE/secrets deploy '--restart=always web:1' "$secret"
  save_host deployed
}

setup() { restore_host deployed; }

# assert_order GLOB...: the last run has made such calls in this order.
assert_order() {
  local pattern='*' glob
  for glob in "$@"; do
    pattern+=$'\n'$glob'*'
  done
  # shellcheck disable=SC2053 # it is a pattern
  [[ $'\n'$(calls) == $pattern ]] || fail "expected the order: $*"$'\n'"$(calls | cut -c -200)"
}

barrier="sync --file-system -- $state $HERD_ROOT/etc $GENERATED $docker_root"

@test "a change is flushed before the previous container stops and at its end, and nothing else is" {
  web
  refute_called 'sync *'
  write_file "$FAKE/secrets/key" second
  HERD_SECRETS=$FAKE/secrets deploy '--restart=always web:2' "$secret"
  assert_order "sync -- *$state/secrets/web.next/key" 'docker create' "$barrier" 'docker stop web' \
    "sync -- *$state/secrets/web.aside/key" 'docker start web' 'docker rm web.prev' "$barrier"
  assert_equal 2 "$(calls 'sync --file-system *' | wc -l)"
}

@test "a barrier that fails is a failure" {
  stub sync '[[ $1 != --file-system ]]'
  write_service web '--restart=always web:2' "$secret"
  web
  assert_status 1
  assert_output 'cannot write the changes to the disk'
  refute_called 'docker stop *'
}

@test "many files are flushed with their file system, and so are the volumes of a service that has completed" {
  mkdir "$FAKE/many"
  touch "$FAKE"/many/{1..100}
  run_bash common/flush 'flush_trees "$FAKE/many"'
  assert_equal "sync --file-system -- $FAKE/many" "$(calls)"

  docker run --detach --name=done "--mount=type=bind,source=$FAKE/many,target=/data" web:1
  run_bash docker/flush 'list_containers; id=${container_named[done]}; inspect_containers "$id"; flush_mounts "$id"'
  assert_called "sync --file-system -- $FAKE/many"
}

# --- Secrets ---

@test "a copy that differs from its digest is damage, until the secret is delivered again" {
  : >"$FAKE/empty"
  mv -f "$FAKE/empty" "$copy"
  HERD_BOOT=yes web
  assert_status 2
  assert_output "secret key is damaged: $copy differs from its digest"
  assert_untouched
  web --status
  assert_status 1
  web --dry-run
  assert_output "$copy is damaged"

  HERD_SECRETS=$FAKE/secrets web
  assert_status 0
  assert_file "$copy" first
}

@test "neither an interrupted change nor a new mode is damage" {
  write_file "$FAKE/secrets/key" second
  on_docker 'start web' 'signal_script KILL; exit'
  HERD_SECRETS=$FAKE/secrets web
  clear_docker_rules
  HERD_BOOT=yes web
  assert_status 0
  assert_file "$copy" second
  refute_file "$state/state/web.staged"

  deploy '--restart=always web:1' "$secret secret_setting[key.mode]=0440"
  assert_output 'secret key: changed'
}

# --- Images ---

# arrive_and_kill fetch|build: the image `new:1` arrives, and the script is killed before it is on the disk.
arrive_and_kill() {
  echo 'new:1 id=sha256:new tag=1 label.org.herdc.built-for=shop' >"$FAKE/bundle"
  on_docker --after 'load *' 'signal_script KILL'
  run_bash docker/receive 'receive_images "$1" docker load --input "$FAKE/bundle"' "$1"
  clear_docker_rules
}

reboot_host() { rm -r "$HERD_ROOT/run/herd"; }

has_image() { docker image inspect --format '{{.ID}}' "$1" &>/dev/null; }

@test "an arrival is recorded before it starts, and forgotten after its barrier" {
  docker fake registry r/new@sha256:1 id=sha256:new
  run_bash docker/fetch 'fetch_image r/new:1 sha256:new sha256:1 amd64; echo "$REPLY"'
  assert_output sha256:new
  assert_order "sync -- $state/arrivals" 'docker pull' "$barrier" "sync -- $state/arrivals"
  assert_equal '' "$(ls "$state/arrivals")"
}

@test "after a power failure, a new image is missing, and is then removed with the new layers" {
  arrive_and_kill build
  write_file "$layers/old/diff" sha256:a
  write_file "$layers/new/diff" sha256:b
  write_file "$layers/new/parent" sha256:old
  mkdir "$layers/unreadable"
  reboot_host
  docker fake image theirs:1 tag=1
  docker fake image used:1
  docker run --detach --name=user used:1

  run_bash docker/images 'find_local_image web:2; find_local_image new:1 || echo missing'
  assert_equal '0 missing' "$status $output"
  refute_called '@(sync|docker image rm) *'

  on_docker load 'tar -xO config.json >>"$FAKE/loaded"; exit'
  on_docker 'image rm sha256:*' exit
  web
  assert_status 0
  assert_order 'docker builder prune' 'docker image rm --force sha256:new' 'docker load' "$barrier"
  assert_equal 1 "$(calls 'docker image rm --force *' | wc -l)"
  assert_file "$FAKE/loaded" '{"os":"linux","rootfs":{"type":"layers","diff_ids":["sha256:a","sha256:b"]}}'
  assert_equal '' "$(ls "$state/arrivals")"
}

@test "an image that cannot be removed stays missing" {
  arrive_and_kill fetch
  reboot_host
  fail_docker 'image rm *'
  web
  assert_status 2
  assert_output 'cannot remove image sha256:new'
  run_bash docker/images 'find_local_image new:1'
  assert_status 1
}

@test "the containerd image store releases the leases of the interrupted operations" {
  arrive_and_kill fetch
  reboot_host
  docker fake info DriverStatus io.containerd.snapshotter.v1
  stub ctr '[[ $6 != list ]] || echo stale'
  run_bash docker/receive settle_arrivals
  assert_order 'docker image rm --force sha256:new' 'ctr * leases delete --sync stale'
}

@test "without a reboot, the image of a killed script is flushed and kept" {
  arrive_and_kill fetch
  run_bash docker/receive settle_arrivals
  assert_called "$barrier"
  has_image new:1
  assert_equal '' "$(ls "$state/arrivals")"
}

@test "a build from another machine lasts until it ends, and no container is created from its unflushed images" {
  run_bash deploy/builds 'token=killed; begin_build'
  run_bash deploy/builds 'token=t; begin_build'
  deploy '--restart=always web:2' "$secret"
  assert_order "$barrier" 'docker create'
  assert_equal build.for-t "$(ls "$state/arrivals")"
  run_bash deploy/builds 'token=t; end_build'
  assert_called "$barrier"
  assert_equal '' "$(ls "$state/arrivals")"
}

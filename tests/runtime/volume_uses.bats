#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# The guards that depend on how a volume was last used: against a mount that hides files, and another database version.
load harness

data=$HERD_ROOT/srv/data
big=$HERD_ROOT/srv/big
owner=$HERD_ROOT/var/lib/herd/owners/shop
docker_volumes=$HERD_ROOT/var/lib/docker/volumes

declare -gA mount_flag=(
  [data]="--mount=type=bind,source=$data,target=/data"
  [big]="--mount=type=bind,source=$big,target=/data/uploads"
  [deep]="--mount=type=bind,source=$big,target=/data/uploads/2020"
  [same]="--mount=type=bind,source=$data/uploads,target=/data/uploads"
  [beside]="--mount=type=bind,source=$big,target=/data-uploads"
  [named]='--mount=type=volume,source=big,target=/data/uploads'
  [outer]='--mount=type=volume,source=outer,target=/data'
  [tmpfs]='--tmpfs=/data/uploads:rw'
  [below]='--env=DIR=/data/below'
  [slash]='--env=DIR=/data/'
)
declare -gA declaration=(
  [data]="directory $data 0:0 0750 volume=data \${notes-}"
  [big]="directory $big 0:0 0750 volume=big"
  [deep]="directory $big 0:0 0750 volume=big"
  [same]="directory $data/uploads 0:0 0750 read-only"
  [beside]="directory $big 0:0 0750 volume=big"
  [named]='named_volume big 0:0 0750 volume=big'
  [outer]='named_volume outer 0:0 0750 volume=outer'
)

# write_db IMAGE [MOUNT...]: writes the script of the service $name, by default `db`, with the further $settings.
write_db() {
  local mount words='' calls=':;'
  for mount in "${@:2}"; do
    words+=" ${mount_flag[$mount]}" calls+=" ${declaration[$mount]-:};"
  done
  write_service "${name:-db}" "--restart=always $words $1" "directories() { $calls }; ${settings-}
    data_versions=('VERSION ^[0-9]+ major version' 'VERSION pgdg[0-9]+ base system' 'DIR .*[^/] data directory')"
}

db() { run_script "core/${name:-db}.sh" "$@"; }

deploy() { write_db "$@" && db && assert_status 0; }

# Removes the service as --prune does.
prune() {
  run_bash service/main 'load_project; set_host ops1; require_ownership; require_inventory
    inspect_containers "${container_named[$1]}"; remove_service_container "${container_named[$1]}" "$1"
    release_claim "$1"' "${name:-db}"
  assert_status 0
  rm "$GENERATED/core/${name:-db}.sh"
}

setup() { :; } # each test or row restores the host that it needs

setup_file() {
  local version
  new_host
  for version in 17.1-pgdg12 17.2-pgdg12 18.0-pgdg12; do
    docker fake image "db:${version%-*}" "env.VERSION=$version" env.DIR=/data
  done
  docker fake image alpine:17 env.VERSION=17.1 alpine-release=3.21.2
  docker fake image alpine:patch env.VERSION=17.2 alpine-release=3.21.5
  docker fake image alpine:next env.VERSION=17.2 alpine-release=3.22.0
  docker fake image anonymous:17 env.VERSION=17.1-pgdg12 volumes=/data
  docker fake image anonymous:18 env.VERSION=18.0-pgdg12 volumes=/data
  docker fake image uploads:17 env.VERSION=17.1-pgdg12 volumes=/data/uploads
  save_host empty
  deploy db:17.1 data
  write_file "$data/uploads/2020/photo" bytes
  save_host deployed
}

# check PREPARATION IMAGE_AND_MOUNTS OPTION [MESSAGE]: without a message, the change must succeed.
check() {
  restore_host "${from:-deployed}"
  eval "$1" >/dev/null
  # shellcheck disable=SC2086 # one word for each
  write_db $2
  db ${3:+"$3"}
  if [[ -z ${4-} ]]; then
    assert_status 0
  else
    assert_status 2
    assert_output "$4"
    refute_called 'docker @(start|stop) *'
  fi
}

rename() { prune && name=$1; }

# Leaves the records that earlier releases have written.
make_old_records() {
  rm -r "$owner/uses"
  write_file "$owner/versions/db" "VERSION $1"
}

# --- Hidden files ---

@test "a new mount may not hide files" {
  each_row check <<END
    :                              | db:17.1 data big    | | would hide the files that db has in $data/uploads;
    :                              | db:17.1 data named  | | Copy them to the Docker volume big
    :                              | db:17.1 data tmpfs  | | If db does not need them
    :                              | uploads:17 data     | | the new mount at /data/uploads
    :                              | db:17.1 data big    | --allow-data-change=data | --allow-data-change=/data/uploads
    rm $data/uploads/2020/photo    | db:17.1 data big    |
    :                              | db:17.1 data beside |
    :                              | db:17.1 data same   |
    settings=notes=transient       | db:17.1 data big    |
END
}

@test "the dry run and the probe refuse it too, but the status works" {
  restore_host deployed
  write_db db:17.1 data big
  db --dry-run
  assert_status 2
  HERD_CALLER=herdc HERD_SECRETS=$FAKE db --dry-run --json
  assert_output 'would hide the files'
  db --status --json
  assert_status 0
  refute_file "$big"
}

@test "the advice works, and is needed once" {
  check : 'db:17.1 data big' '' "\`cp -aT $data/uploads $big\`, and then use --allow-data-change=/data/uploads"
  mkdir "$big" # as for a new disk
  cp -aT "$data/uploads" "$big"
  db --allow-data-change=/data/uploads
  assert_status 0
  assert_equal bytes "$(<"$big/2020/photo")"
  deploy db:17.2 data big
  prune
  deploy db:17.1 data big
}

hide() { write_db db:17.1 data "$1" && db --allow-data-change=/data/uploads; }

@test "only a mount that the service has not had is new, even without its container" {
  each_row check <<'END'
    prune                                 | db:17.1 data tmpfs | | would hide
    rename pg                             | db:17.1 data tmpfs | --allow-data-change=data | would hide
    make_old_records 17.1-pgdg12; prune   | db:17.1 data big   | | would hide
    hide tmpfs                            | db:17.2 data tmpfs |
    hide tmpfs; rename pg                 | db:17.1 data tmpfs | --allow-data-change=data
    hide tmpfs                            | db:17.1 data tmpfs deep |
    hide big; make_old_records 17.1-pgdg12; prune | db:17.1 data big |
END
}

fill() { write_file "$docker_volumes/$(docker fake get db mount./data)/_data/uploads/photo" bytes; }

@test "the files of Docker's volumes count too" {
  from=empty
  each_row check <<'END'
    deploy db:17.1 outer; fill   | db:17.1 outer tmpfs | | would hide
    deploy anonymous:17; fill    | anonymous:17 tmpfs  | | would hide
    deploy db:17.1 outer tmpfs; fill | db:17.2 outer tmpfs |
END
}

@test "the files count before they have moved to another path" {
  restore_host deployed
  write_db db:17.1 outer tmpfs
  db --dry-run --moving
  assert_status 2
  assert_output "would hide the files that db has in $data/uploads"
}

# mark STATE STORAGE...: gives volumes a state of a move.
mark() {
  run_bash service/main 'load_project; set_host ops1; require_ownership; read_volume_states
    for storage in "${@:2}"; do set_volume_state "$storage" "$1" data db ops2 "$storage"; done
    save_volume_states' "$@"
  assert_status 0
}

check_arrival() { # STATUS MOVED_STORAGE...
  restore_host empty
  write_db db:17.1 data big
  db --receive=/data
  write_file "$data/uploads/photo" bytes
  mark complete "${@:2}"
  db --test
  assert_status "$1"
  if (($1 != 0)); then
    assert_output 'Finish the move without that mount'
  fi
}

@test "the test of a move finds the files below a mount whose volume has not moved" {
  check_arrival 2 "$data"
  check_arrival 0 "$data" "$big"
}

@test "the files of an old copy do not keep the data from moving back" {
  restore_host deployed
  prune
  mark old "$data"
  write_db db:17.1 data big
  HERD_CALLER=herdc HERD_SECRETS=$FAKE db --dry-run --json
  assert_status 0
  refute_output 'would hide'
}

# --- Versions ---

@test "the version stays with the data" {
  each_row check <<END
    docker rm --force db      | db:18.0 data | | '17.1-pgdg12' -> '18.0-pgdg12'
    prune                     | db:18.0 data | | has another major version
    prune                     | db:18.0 data | --allow-init-change
    prune                     | db:17.2 data |
    prune; rm -r $data/*      | db:18.0 data | --init-volume=data
    rename pg                 | db:18.0 data | --allow-data-change=data | has another major version
    rename pg                 | db:17.2 data | --allow-data-change=data
END
}

@test "so does the directory that has it" {
  each_row check <<'END'
    :     | db:17.1 data below | | (DIR: '/data' -> '/data/below')
    prune | db:17.1 data below | | would not find its data
    :     | db:17.1 data below | --allow-init-change
    :     | db:17.1 data slash |
END
}

@test "so does the version of an anonymous volume" {
  from=empty
  each_row check <<'END'
    deploy anonymous:17; fill; prune | anonymous:18 | | has another major version
    deploy anonymous:17; prune       | anonymous:18 |
END
}

upgrade_as() { # NAME
  rename "$1"
  write_db db:18.0 data
  db --allow-init-change --allow-data-change=data
  rename db
}

# The service gets version 18 on a new volume, which leaves version 17 in $data.
upgrade_elsewhere() {
  write_db db:18.0 outer
  db --allow-init-change --allow-data-change=data
  fill
}

@test "each volume has the version of its last writer" {
  each_row check <<'END'
    upgrade_as pg            | db:18.0 data | --allow-data-change=data
    upgrade_as pg            | db:17.1 data | --allow-data-change=data | '18.0-pgdg12' -> '17.1-pgdg12'
    upgrade_elsewhere        | db:18.0 data | --allow-data-change=outer | '17.1-pgdg12' -> '18.0-pgdg12'
    upgrade_elsewhere; prune | db:17.1 data |
END
}

@test "another service that shares the volume has a version of its own" {
  check 'settings=notes=shared=db,other; name=other deploy db:18.0 data; prune' 'db:17.2 data' ''
}

# write_sidecar WRITERS: that service is no database.
write_sidecar() {
  write_service sidecar "--restart=always ${mount_flag[data]} db:17.1" \
    "directories() { directory $data 0:0 0750 volume=data shared=$1; }"
}

@test "the version survives the deployments of a service that stays on the volume" {
  restore_host deployed
  write_sidecar db,sidecar
  name=sidecar db
  assert_status 0
  prune
  write_sidecar sidecar
  name=sidecar db --allow-data-change=data
  assert_status 0
  settings=notes=shared=db,sidecar write_db db:18.0 data
  db --allow-data-change=data
  assert_status 2
  assert_output 'has another major version'
}

@test "a volume that receives other data has no version" {
  restore_host deployed
  make_old_records 17.1-pgdg12
  prune
  rm -r "${data:?}"/*
  write_db db:18.0 data
  db --receive=/data
  write_file "$data/table" rows
  rm "$owner/states"
  db
  assert_status 0
}

@test "the records of earlier releases count, as far as they are certain" {
  each_row check <<'END'
    make_old_records 17.1-pgdg12; prune     | db:18.0 data | | has another major version
    make_old_records 17.1-pgdg12; prune     | db:17.2 data |
    make_old_records 17.1-pgdg12; rename pg | db:18.0 data | --allow-data-change=data | has another major version
    make_old_records 17.1-pgdg12; name=pg; docker stop db | db:18.0 data | --allow-data-change=data | has another major
    upgrade_elsewhere; make_old_records 18.0-pgdg12; name=pg   | db:17.1 data | --allow-data-change=data
    upgrade_elsewhere; make_old_records 18.0-pgdg12; rename pg | db:17.1 data | --allow-data-change=data
END
}

@test "the release of Alpine is part of the base system" {
  restore_host empty
  deploy alpine:17 data
  write_file "$data/table" rows
  save_host alpine
  from=alpine
  each_row check <<'END'
    :                            | alpine:next data  | | (/etc/alpine-release: '3.21.2' -> '3.22.0')
    :                            | alpine:next data  | --dry-run | has another base system
    :                            | alpine:next data  | --allow-init-change
    :                            | alpine:patch data |
    prune                        | alpine:next data  | | has another base system
    make_old_records 17.1        | alpine:next data  | | has another base system
    make_old_records 17.1; prune | alpine:patch data |
END
}

@test "the release of Alpine does not matter to a database that names no base system" {
  restore_host empty
  write_service db "--restart=always ${mount_flag[data]} alpine:17" "directories() { ${declaration[data]}; }
    data_versions=('VERSION ^[0-9]+ major version')"
  db
  write_file "$data/table" rows
  sed -i s/alpine:17/alpine:next/ "$GENERATED/core/db.sh"
  db
  assert_status 0
}

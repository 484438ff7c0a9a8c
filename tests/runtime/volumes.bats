#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# The guards that keep a service from starting without its data, or on data that it would damage.
load harness

state=$HERD_ROOT/var/lib/herd
owners=$state/owners
docker_volumes=$HERD_ROOT/var/lib/docker/volumes
export data=$HERD_ROOT/srv/db
marker=$HERD_ROOT/srv/.db.herd-volume

# guard SETTINGS [OPTION...]: does what the script of `db` does before it changes a container. By default `db` has one
# volume. `at PATH` moves it, and `steps` replaces what is done.
guard() {
  run_bash service/volumes/data_guards 'load_project; set_host ops1; service=db desired_digest=new
    at() { path=$1; flags=("--mount=type=bind,source=$1,target=/data"); }
    at "$data"
    directories() { directory "$path" 70:70 0700 volume=pg "${notes[@]}"; }
    steps() { check_volumes; require_kept_data; require_only_writer; create_volumes; }
    eval "$1"; parse_options "${@:2}"; require_ownership db; load_volumes; read_service_containers; steps' "$@"
}

# deploy [FLAG...]: starts a managed container.
deploy() { write_file "$owners/shop/services/db" "$(docker run --detach --name=db "$@" db:1)"; }

setup_file() {
  new_host
  docker fake image db:1 user=999 env.AUTH=md5
  write_file "$owners/shop/history" 'old old1 old::ID' 'shop ops1 shop::ID'
  write_file "$owners/shop/services/db"
  save_host empty

  guard ''
  write_file "$data/table" rows
  deploy "--mount=type=bind,source=$data,target=/data" --mount=target=/extra --env=USER=me
  write_file "$docker_volumes/$(docker fake get db mount./extra)/_data/file" rows
  guard 'steps() { inspect_role db; record_anonymous_volumes "$REPLY"; record_volume_contents; }'
  save_host deployed
}

setup() { :; } # each test or row restores the host that it needs

# check_guard PREPARATION SETTINGS OPTIONS MESSAGE: starts from the host $from. Without a message, the guards must pass.
check_guard() {
  restore_host "$from"
  eval "$1" >/dev/null
  # shellcheck disable=SC2086 # the options are split on purpose
  guard "$2" $3
  if [[ -z ${4-} ]]; then
    assert_status 0
  else
    assert_status 2
    assert_output "$4"
    refute_output created
  fi
}

@test "new volumes are planned, created, marked and recorded" {
  restore_host empty
  local settings='image_id=db:1; directories() {
    directory "$data" 70:70 0700 volume=pg; directory "$data.ro" 0:0 0755 read-only; named_volume v 0:0 0755; }'
  guard "$settings; steps() { check_volumes; log_missing_volumes; }"
  assert_equal "add: the directory $data"$'\n'"add: the directory $data.ro"$'\nadd: the Docker volume v' "$output"
  refute_file "$data"

  guard "$settings"
  assert_equal "chown -- 70:70 $data.herd-new
chown -- 0:0 $data.ro.herd-new
chown -- 999:0 $docker_volumes/v/_data" "$(calls 'chown *')"
  assert_equal 700 "$(stat --format=%a "$data")"
  assert_file "$marker" 'shop db ops1'
  refute_file "$HERD_ROOT/srv/.db.ro.herd-volume"
  assert_file "$state/volumes/db" "$data"$'\nv'
  assert_equal $'- v\n'"pg $data" "$(sort "$owners/shop/volumes/db")"
}

@test "a marker names the main writer, follows a take-over, and is recorded for a mount point" {
  restore_host empty
  guard 'job=once notes=(shared=main,db)'
  assert_file "$marker" 'shop main ops1'

  mount_disk A
  write_file "$data/.herd-volume" 'old main old1'
  guard 'notes=(shared=main,db)'
  assert_file "$data/.herd-volume" 'shop main ops1'
  assert_file "$state/volumes/.disks/$(disk_id A)" 'shop main ops1'
  refute_called 'chown *'
}

disk_id() { echo "$1.$(cksum <<</ | cut -d ' ' -f 1).$(stat --format=%i "$data")"; } # UUID

# mount_disk UUID [SUBVOLUME]: makes the volume a mount point. Without a UUID, the file system has no ID.
mount_disk() {
  write_file "$FAKE/mounts" "$data"
  stub findmnt "if [[ \$3 == UUID ]]; then echo $1; else echo ${2:-/}; fi"
  stub stat 'if [[ $1 == --file-system ]]; then echo 0; else real stat "$@"; fi'
}

# check_disk KNOWN_UUID UUID PREPARATION [MESSAGE]: the host has recorded the first disk, unless that is `none`.
check_disk() {
  local label=$data/.herd-volume victim=$HERD_ROOT/etc/victim
  restore_host deployed
  rm "$marker"
  write_file "$label" 'shop db ops1'
  write_file "$victim" 'shop victim ops1'
  write_file "$state/volumes/.disks/$(disk_id "$1")" 'shop db ops1'
  mount_disk "$2"
  eval "$3"
  guard ''
  assert_status "$(($# > 3 ? 2 : 0))"
  assert_output "${4-}"
  refute_output 'service victim'
  assert_file "$victim" 'shop victim ops1'
}

@test "the label of a disk counts only while the disk is unknown, and is never followed" {
  each_row check_disk <<'END'
    A    | A | rm "$label"; ln -s "$victim" "$label.new"
    A    | A | ln -sf "$victim" "$label"
    A    | A | rm "$label"; mkfifo "$label"
    A    | A | rm "$label"; mkdir "$label"
    none | A | echo old db old1 >"$label"; ln -s "$victim" "$label.new"
    none |   | :
    none |   | ln -sf "$victim" "$label"     | is empty or damaged
    none |   | rm "$label"; mkfifo "$label"  | is empty or damaged
    A    | A | rm "$label"; mount_disk A /@b | the disk is not mounted or is a different one
    A    | B | :
    A    | B | rm "$label"                   | the disk is not mounted or is a different one
    A    | B | echo shop db ops2 >"$label"   | contains data of service db on ops2
    A    | A | rm "$FAKE/mounts"             | the disk is not mounted or is a different one
END
}

# plant_link TARGET: the container of `blog` replaces a directory in its volume.
plant_link() {
  write_file "$owners/blog/volumes/wiki" "- $HERD_ROOT/srv"
  mkdir -p "$HERD_ROOT/srv/own"
  ln -s "$1" "$data"
}

give_parent_away() {
  write_file "$owners/blog/volumes/wiki" "- $HERD_ROOT/srv"
  write_file "$HERD_ROOT/.srv.herd-volume" 'blog wiki ops1'
}

@test "a path that is not what the source declares is refused" {
  from=empty
  each_row check_guard <<'END'
    :                  | notes=(mounted=/disk)      |  | no disk is mounted at /disk
    :                  | notes=(file)               |  | srv/db does not exist on this host
    write_file "$data" |                            |  | exists and is not a directory
    mkdir -p "$data"   | may_adopt=yes            |  | who cannot write to it; nothing was changed. Run chown -R 70:70
    give_parent_away   |                            |  | overlaps with the data of service wiki of blog
    plant_link ../etc  | notes=(read-only)          |  | is a link that leads out of the volume
    plant_link own     | notes=(read-only)          |
    plant_link ..; ln -s srv/db "$HERD_ROOT/via" | at "$HERD_ROOT/via/etc" | | is a link that leads out of the volume
END
}

check_access() { # OWNER_GROUP_MODE FLAG PREDECESSOR_USER STATUS
  restore_host empty
  mkdir -p "$data"
  stub stat "[[ \$3 != '%u %g %a' ]] || { echo $1; return; }; real stat \"\$@\""
  docker run --detach --name=db "--user=$3" "--mount=type=bind,source=$data,target=/data" db:1
  guard "may_adopt=yes flag_value[user]=70:70 flags+=($2); steps() { check_declared_volumes; }"
  assert_status "$4"
}

@test "an adoption refuses only a directory that the service's user cannot write to" {
  each_row check_access <<'END'
    71 70 755  |                | root  | 2
    71 70 2775 |                | root  | 0
    71 71 775  |                | root  | 2
    71 71 770  | --group-add=71 | root  | 0
    71 71 1777 |                | root  | 0
    71 70 707  |                | root  | 2
    71 71 700  |                | 70:70 | 0
END
}

@test "a script does not start without the data that the source moves or restores" {
  from=empty
  each_row check_guard <<'END'
    :                          | notes=(previous=move)    | | declares a move of volume pg
    mkdir -p "$data"           | notes=(previous=restore) | | declares a restore of volume pg
    :                          | notes=(previous=move)    | | is from an earlier change, delete it
    write_file "$data/table" x | notes=(previous=move)    | | declares a move of volume pg
    :                          | notes=(previous=leave)   |
END
}

@test "a missing, foreign or emptied disk is refused" {
  from=deployed
  each_row check_guard <<'END'
    rm -r "$HERD_ROOT/srv"              | |               | the disk is not mounted or is a different one
    rm -r "$HERD_ROOT/srv"              | | --init-volume=pg
    rm -r "$HERD_ROOT/srv"              | | --init-volume=other | use --init-volume=ops1:pg to start db
    rm -r "$HERD_ROOT/srv"              | | --init-volume=ops1:pg
    rm -r "$HERD_ROOT/srv"              | | --init-volume=ops2:pg | use --init-volume=ops1:pg to start db
    rm -r "$data"                       | |               | of db no longer exists
    : >"$marker"                        | | --init-volume=pg | is empty or damaged, possibly after a power failure
    echo shop db ops2 >"$marker"        | | --init-volume=pg | contains data of service db on ops2 in cluster shop
    echo shop db ops2 >"$marker"        | | --allow-data-change=pg | contains data of service db on ops2
    echo shop web ops1 >"$marker"       | |               | To hand it over to db, use --allow-data-change=pg
    echo shop web ops1 >"$marker"       | | --allow-data-change=pg
    rm "$data/table"                    | |
    rm "$data/table"; mkdir "$data/lost+found"; docker stop db | | | which is now empty
END
}

@test "a container that would lack its data is refused" {
  from=deployed
  each_row check_guard <<'END'
    :                          | at "$data.new"     |  | or use --allow-data-change=pg
    :                          | at "$data.new"     | --allow-data-change=pg
    :                          | flags=(); directories() { :; } | --allow-data-change=p | in volume pg
    rm "$data/table"           | at "$data.new"     |
    docker rename db db.prev   | at "$data.new"     |  | in volume pg
    docker fake set db label.org.herdc.digest=new | at "$data.new" |

    # Anonymous volumes:
    :                          | flags+=(--tmpfs=/extra:rw) |  | in volume /extra
    docker rm --force db       | flags+=(--mount=type=volume,source=v,target=/extra) |  | in volume /extra
    docker rm --force --volumes db |                |  | db had data in /extra, but its Docker volume
END
}

mark_transient() { guard 'notes=(transient)'; }

# The directory belongs to `web`, whose volume has that name.
give_to_web() { # VOLUME
  echo shop web ops1 >"$marker"
  rm "$owners/shop/volumes/db"
  write_file "$owners/shop/volumes/web" "$1 $data"
}
give_cache_to_web() { give_to_web cache && write_file "$owners/shop/transient/web" "$data"; }

@test "a transient volume may be left behind or handed over, even after the source has dropped it" {
  from=deployed
  each_row check_guard <<'END'
    mark_transient           | at "$data.new"; notes=(transient) |
    mark_transient           | flags=(); directories() { :; }    |
    :                        | at "$data.new"; notes=(transient) |
    mark_transient; guard '' | at "$data.new"                    | | in volume pg
    sed -i s/^pg/old/ "$owners/shop/volumes/db" | at "$data.new"; notes=(transient) | | in volume old

    give_cache_to_web        | notes=(transient) |
    give_to_web pg           | notes=(transient) |
    give_to_web rows         | notes=(transient) | | contains data of service web
    give_to_web pg           |                   | | contains data of service web
    mark_transient; echo shop web ops1 >"$marker" | notes=(transient) | | contains data of service web
    mark_transient; rm -r "$HERD_ROOT/srv"        | notes=(transient) | | the disk is not mounted
END
}

@test "the next container receives the anonymous volumes, even if the present one was removed" {
  restore_host deployed
  local name
  name=$(docker fake get db mount./extra)
  docker rm --force db
  guard 'steps() { check_volumes; anonymous_mount_flags anonymous_volumes words; echo "${words[@]}"; }'
  assert_equal "--mount=type=volume,source=$name,\"target=/extra\"" "$output"
}

check_named_volume() { check_guard "$1" "directories() { named_volume v 0:0 0700 $2; }" '' "${3-}"; }

@test "a Docker volume must be the declared one" {
  from=empty
  each_row check_named_volume <<'END'
    write_file "$state/volumes/db" v    |            | had data in the Docker volume v, which no longer exists
    write_file "$state/volumes/db" v    | driver=nfs
    docker volume create --opt=o=a v    | option=o=b | exists with another driver or other options
    docker volume create v; write_file "$owners/blog/volumes/wiki" '- v' |  | holds data of another deployment
END
}

# stranger MOUNT
stranger() { docker run --detach --name=other "--mount=$1,target=/x" db:1; }

@test "no stranger may write to a volume" {
  from=deployed
  each_row check_guard <<'END'
    stranger "type=bind,source=$HERD_ROOT/srv"           |  |  | the running container other writes to
    stranger "type=bind,source=$data"                    | notes=(other-writers) |
    stranger "type=bind,source=$data,readonly"           |  |
    stranger source=v | directories() { named_volume v 0:0 0700; } | --allow-data-change=pg | db cannot use v
END
}

check_init_env() { # PREPARATION SETTINGS [MESSAGE]
  check_guard "$1" "image_id_of db:1; image_id=\$REPLY; steps() { list_inputs; require_same_init_env; }; $2" '' "${3-}"
}

mount_old_secret() {
  docker fake set db env.FILE=/run/secrets/pw
  write_file "$state/secrets/db/pw" old
}

mount_old_file() {
  docker fake set db env.FILE=/etc/pw
  write_file "$state/config/db/etc/pw" old
  write_file "$GENERATED/core/db/etc/pw" "$1"
}

disown_container() { write_file "$owners/shop/services/db"; }

@test "a variable that only initialization reads must not change" {
  local file='init_env=(FILE) flags=(--env=FILE=/etc/pw) config_files=(core/db/etc/pw)'
  local new_secret='flags=(--env=FILE=/run/secrets/pw) secret_names=(pw) secret_files=("$data/table")'
  from=deployed
  each_row check_init_env <<END
    :                                 | init_env=(USER AUTH UNSET) flags=(--env=USER=me)
    :                                 | init_env=(USER) flags=(--env=USER=you) | USER has changed, but the image of db
    docker fake set db env.AUTH=trust | init_env=(AUTH)                        | AUTH has changed
    mount_old_secret                  | init_env=(FILE) $new_secret            | the secret in FILE has changed
    mount_old_file old                | $file
    mount_old_file new                | $file                                  | the file in FILE has changed
    disown_container                  | init_env=(USER) flags=(--env=USER=you) | USER has changed
    disown_container                  | init_env=(NEW) flags=(--env=NEW=1)
    rm "$data/table" "$docker_volumes"/*/_data/file | init_env=(USER) flags=(--env=USER=you)
END
}

# The patterns are those of the table, and the values are those of the official images.
check_data_version() { # VARIABLE PRESENT WANTED [MESSAGE]
  local table=$BATS_TEST_DIRNAME/../../compiler/model/database_facts.cpp pattern
  pattern=$(sed -En "s/.*\{\"$1\", R?\"\(?([^\")]*).*/\1/p" "$table" | head -n 1)
  check_guard "docker fake set db env.$1=$2; docker fake image db:2 env.$1=$3" \
    "image_id_of db:2; image_id=\$REPLY data_versions=('$1 $pattern format'); steps() { require_same_data_version; }" \
    '' "${4-}"
}

@test "the image of a database must keep its major version and its base system" {
  from=deployed
  each_row check_data_version <<'END'
    PG_MAJOR        | 17                     | 17
    PG_MAJOR        | 17                     | 18                     | has another format
    PG_VERSION      | 17.5-1.pgdg120+1       | 17.9-1.pgdg12+1
    PG_VERSION      | 17.5-1.pgdg120+1       | 17.9-1.pgdg13+1        | '17.5-1.pgdg120+1' -> '17.9-1.pgdg13+1'
    PG_VERSION      | 17.9-1.pgdg13+1        | 17.9                   | has another format
    PG_VERSION      | 17.5                   | 17.9
    MYSQL_VERSION   | 8.4.9-1.el8            | 8.4.10-1.el9
    MYSQL_VERSION   | 8.0.40-1.el9           | 8.4.10-1.el9           | has another format
    MARIADB_VERSION | 1:11.8.8+maria~ubu2404 | 11.8.9
    MARIADB_VERSION | 1:11.4.8+maria~ubu2404 | 1:11.8.8+maria~ubu2404 | has another format
    MONGO_VERSION   | 8.0.4                  | 8.2.1                  | has another format
    REDIS_VERSION   | 7.2.6                  | 7.2.11
    REDIS_VERSION   | 7.2.6                  | 7.4.1                  | has another format
    REDIS_VERSION   | 8.6.2                  | 8.8.0                  | has another format
    VALKEY_VERSION  | 9.0.4                  | 9.2.0                  | has another format
    VALKEY_VERSION  |                        | 8.0.2                  | has another format
END
}

check_former_name() { # PREPARATION IMAGE_VOLUME OPTIONS [MESSAGE]
  check_guard "docker fake image new:1 volumes=$2; $1" \
    'service=new; image_id_of new:1; image_id=$REPLY; steps() { require_no_former_name; }' "${3-}" "${4-}"
}

@test "a new service must not leave the anonymous volumes of a former one behind" {
  from=deployed
  each_row check_former_name <<'END'
    :                                  | /extra |  | the former service db has data
    :                                  | /extra | --allow-data-change=/extra | the former service db has data
    :                                  | /other |
    write_service db db:1              | /extra |
    rm "$docker_volumes"/*/_data/file  | /extra |
    docker rm --force --volumes db     | /extra |
END
}

@test "the path of an anonymous volume cannot forge an entry of the record" {
  local mount
  printf -v mount 'volume,true,%064d,%s,%s' 1 %2Fv "%2Fa%0A$(printf %064d 2)+%2Floot"
  run_bash service/main 'load_project; service=web
    begin_container_details x; read_container_mount x "$1"; record_anonymous_volumes x
    declare -A found=(); read_anonymous_record found; echo "${!found[*]}"' "$mount"
  assert_status 0
  refute_output /loot
}

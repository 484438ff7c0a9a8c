#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# The checks before an adoption (service/container/adoptable.sh), and its end (host/adoptions.sh).
load harness

owners=$HERD_ROOT/var/lib/herd/owners
data=$HERD_ROOT/srv/db

setup_file() {
  new_host
  docker fake image db:1
  write_file "$owners/shop/history" 'shop ops1 shop::ID'
  mkdir -p "$data" "$data.other"
  save_host empty

  # The services `db` and `web` have adopted the Compose project `p`, whose cache has no successor yet.
  docker create --name=p-cache-1 db:1
  docker run --detach --name=p-db-1 --restart=always db:1
  docker run --detach --name=p-web-1 --restart=on-failure db:1
  run_bash host/adoptions 'load_project; require_inventory; inspect_containers "${container_ids[@]}"
    for name in web db cache; do record_predecessor "$name" "${container_named[p-$name-1]}"; done'
  docker update --restart=no p-db-1 p-web-1
  docker stop p-db-1 p-web-1
  local name
  for name in db web; do
    docker rename "p-$name-1" "$name.pre-herd"
    write_file "$owners/shop/services/$name" "$(docker run --detach --name="$name" db:1)"
  done
  save_host adopted
}

setup() { restore_host empty; }

# old [FLAG...]: starts the unmanaged container.
old() { docker run --detach --name=db "$@" db:1; }

# composed PROJECT SERVICE
composed() {
  docker run --detach --name="$1-$2-1" --label=com.docker.compose.{project="$1",service="$2",oneoff=False} db:1
}

check_adoptable() { # PREPARATION OPTIONS MESSAGE
  cp "$world.empty/fake/docker.state" "$FAKE"
  eval "$1" >/dev/null
  run_bash service/container/adoptable 'load_project; service=db; eval "$1"; parse_options $2
    flags=("--mount=type=bind,source=$HERD_ROOT/srv/db,target=/data")
    read_service_containers; require_adoptable; echo "adopting: ${may_adopt:-no}"' "${settings-}" "$2"
  assert_output "$3"
  if [[ $3 != adopting:* ]]; then
    assert_status 2
  fi
}

@test "an adoption that would lose data is refused" {
  each_row check_adoptable <<'END'
    :                                                     | --adopt=any | adopting: no
    :                                                     | --adopt | there is no container db to adopt
    old --rm                                              | --adopt | was started with --rm
    old --mount={type=bind\,source=$data/.\,target=/data,target=/anonymous} | --adopt | adopting: yes
    old --mount=type=bind,source=$data.other,target=/data | --adopt | srv/db.other, but the service declares
    old --mount=source=pg,target=/data                    | --adopt | keeps /data in the Docker volume pg
    old --mount=type=bind,source=$data,target=/logs       | --adopt | at /logs, which the service does not mount
    old '--mount=type=bind,source='$data',target=/$(id)'  | --adopt | or use '--drop-mount=/$(id)'
    old --mount={source=pg\,target=/logs,source=x\,target=/x\,readonly} | --adopt --drop-mount=/logs | adopting: yes
    old; docker fake set db diff=$'C /etc\nA /etc/a\nA /tmp/b' | --adopt | outside its mounts: /etc/a (see
END
}

@test "a Compose project is adopted as a whole" {
  settings='adopts=("p/db db" "p/web web")'
  each_row check_adoptable <<'END'
    composed p db; composed p web  | --adopt=any | adopting: yes
    composed p db; composed p mail | --adopt=any | container p-mail-1 is part of the Compose project p, but no service
    composed q db; composed q web  | --adopt=any | this host has its services in the project q
END
}

fail_first_start() { fail_docker --nth=1 'start *'; }

# The cache is left out of CONTAINERS if it has not started, and so is the restart policy `no`.
check_end() { # PREPARATION CODE RECORDS CONTAINERS
  restore_host adopted
  eval "$1"
  run_bash host/adoptions "load_project; $2"
  refute_called 'docker rm *--volumes*'
  assert_equal "$4" "$(docker fake summary | sed -E 's/p-cache-1:created:no:db:1 |(:no)?:db:1//g')"
  assert_equal "$3" "$([[ -d $owners/shop/adopted ]] && echo kept || echo deleted)"
}

@test "an adoption ends with all containers restored, or with none" {
  each_row check_end <<'END'
    :                        | end_adoptions restore | deleted | p-db-1:running:always p-web-1:running:on-failure
    docker rm db.pre-herd    | end_adoptions restore | deleted | p-web-1:running:on-failure db:running
    fail_first_start         | end_adoptions restore | kept    | p-db-1:exited:always p-web-1:running:on-failure
    :                        | prune_adopted | kept | db.pre-herd:exited web.pre-herd:exited db:running web:running
    docker stop web          | end_adoptions commit; prune_adopted | deleted | web.pre-herd:exited db:running web:exited
END
}

@test "pruning removes only the named containers, also after their services have left the host" {
  check_end 'docker rm --force db; rm "$owners/shop/services/db"' \
    'end_adoptions commit; prune_adopted db.pre-herd' deleted 'web.pre-herd:exited web:running'
}

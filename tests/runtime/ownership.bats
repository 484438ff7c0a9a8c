#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2030,SC2031,SC2154
# Ownership, conflicts and take-overs; see host/. The deployment under test is `shop`, with the identity shop::ID.
load harness

state=$HERD_ROOT/var/lib/herd
owners=$state/owners
units=$HERD_ROOT/etc/systemd/system

# as_shop CODE [ARG...]
as_shop() { run_bash 'host/ownership host/takeover' "load_project; set_host ops1; $1" "${@:2}"; }

# owner DEPLOYMENT HOST IDENTITY [SERVICE...]
owner() {
  local name
  write_file "$owners/$1/history" "$1 $2 $3"
  for name in "${@:4}"; do
    write_file "$owners/$1/services/$name"
  done
}

# labelled NAME CLUSTER SERVICE: starts a container as herdc does, but without a record.
labelled() {
  docker fake image web:1
  docker run --detach --name="$1" --label=org.herdc.{cluster="$2",service="$3",digest=sha256:1} web:1 >/dev/null
}

# released DEPLOYMENT SERVICE: creates a release without a record.
released() {
  mkdir -p "$state/releases/$1/"{services,0123}
  ln -s "$state/releases/$1/0123" "$state/releases/$1/services/$2"
}

check_conflict() { # PREPARATION CLAIMABLE CONFLICT
  rm -rf "$state"
  : >"$FAKE/docker.state"
  eval "$1"
  as_shop 'find_conflict web agent:pool; echo "${claimable:-no}: ${conflict:-none}"'
  assert_equal "$2" "${output%%:*}"
  assert_output "$3"
}

@test "deployments share a host, but neither a name nor a service" {
  each_row check_conflict <<'END'
    owner shop ops1 shop::ID db; owner blog ops1 blog::B wiki | no | no: none
    owner shop ops1 shop::OTHER       | no  | this host belongs to cluster shop (project ID OTHER)
    owner shop ops1 shop::            | yes | this host belongs to cluster shop (project ID none)
    owner shop old1 shop::ID          | yes | (project ID ID), where the host is named old1, not ops1
    owner old ops1 old::ID web        | yes | web on this host belongs to cluster old (project ID ID)
    owner shop-qa ops1 shop:qa:ID web | no  | web on this host belongs to cluster shop (environment qa, project ID ID)
    owner blog ops1 blog::B agent:    | no  | the agent on this host belongs to cluster blog (project ID B)
    owner blog www blog::B wiki       | no  | this host is named www in cluster blog (project ID B), not ops1
    owner old ops1 old::ID web; owner shop ops1 shop::ID db | no | web on this host belongs to cluster old

    # Without a record:
    released shop db                  | yes | without being registered there (services: db)
    labelled web.prev blog web        | yes | cluster blog was deployed to this host without being registered there
    labelled stranger shop web        | no  | no: none
    docker fake image x label.org.herdc.{cluster=shop,service=web,digest=d}; docker create --name=web x | no | no: none
END
}

@test "a claim is recorded once, and a conflict changes nothing" {
  as_shop 'claim web; claim agent:; owns web agent:pool'
  assert_status 0
  assert_file "$owners/shop/history" 'shop ops1 shop::ID'
  as_shop 'require_ownership web; claim web'
  assert_equal '0 ' "$status $(calls)"

  owner blog ops1 blog::B db
  as_shop 'claim db'
  assert_status 2
  assert_output 'nothing was changed. To transfer it to cluster shop (project ID ID), run machines/GROUP/prepare.sh' \
    '--take-over db'
  refute_file "$owners/shop/services/db"
}

check_container_owner() { # LABEL RECORD ENTRY EXPECTED
  rm -rf "$state"
  docker fake set web "label.org.herdc.service=$1"
  owner shop ops1 shop::ID
  owner blog ops1 blog::B
  write_file "$owners/$2" "${3/ID/$id}"
  as_shop 'require_inventory; reuse_inventory; inspect_deployment; echo "${owner_of[$1]--} ${service_of[$1]--}"' "$id"
  assert_equal "$4" "$output"
}

@test "the records decide who owns a container" {
  labelled web shop web
  id=$(docker fake get web id)
  each_row check_container_owner <<'END'
    web   | shop/services/web  |     | - -
    other | shop/services/db   | ID  | shop db
    web   | shop/services/web  | web | shop web
    other | shop/services/web  | web | - -
    web   | blog/services/web  | ID  | blog -
END
}

@test "containers of schedulers are recognized by their names" {
  run_bash host/inventory 'for name in mesos-1 web-0123abcd-0000-1111-2222-0123456789ab web-mesos-1; do
    add_container x "$name" running; is_scheduled x && printf y || printf n; done'
  assert_equal yyn "$output"
}

@test "a take-over moves everything that has the old name, and can be repeated" {
  owner old ops1 old::ID web
  released old web
  mkdir -p "$state/tree" "$HERD_ROOT/run/systemd/system" "$units/multi-user.target.wants"
  ln -s "$state/releases/old/0123" "$state/tree/old"
  write_file "$HERD_ROOT/run/herd/old.drained" web/1
  write_file "$units/herd-old-ops.service" Environment=HERD_BOOT=1 "ExecStart=$state/tree/old/core/ops-up.sh"
  write_file "$units/herd-old-ops.service.d/own.conf" own
  ln -s "$units/herd-old-ops.service" "$units/multi-user.target.wants"
  write_file "$units/herd-old-job-a.service" "ExecStart=$state/releases/old/services/a/core/a.sh --run"
  write_file "$units/herd-old-qa-ops.service" Environment=HERD_BOOT=1 "ExecStart=$state/tree/old-qa/core/ops-up.sh"
  write_file "$HERD_ROOT/etc/hosts" '# herd begin old' '10.0.0.1 ops1' '# herd end old'
  write_file "$HERD_ROOT/etc/herd/firewall/web.rules" '@old -p tcp' '@old-qa -p udp'

  as_shop 'append_owner() { exit 9; }; take_over_host web'
  assert_status 9
  as_shop 'take_over_host web; take_over_host web; require_ownership web; echo "$first_name"'
  assert_equal '0 old' "$status $output"
  assert_file "$owners/shop/history" $'old ops1 old::ID\nshop ops1 shop::ID'
  assert_equal "$state/releases/shop/0123" "$(readlink "$state"/{tree/shop,releases/shop/services/web} | uniq)"
  assert_file "$HERD_ROOT/run/herd/shop.drained" web/1
  assert_file "$HERD_ROOT/etc/hosts" $'# herd begin shop\n10.0.0.1 ops1\n# herd end shop'
  assert_file "$HERD_ROOT/etc/herd/firewall/web.rules" $'@shop -p tcp\n@old-qa -p udp'
  assert_file "$units/herd-old-job-a.service" "ExecStart=$state/releases/shop/services/a/core/a.sh --run"
  assert_file "$units/multi-user.target.wants/herd-shop-ops.service" \
    $'Environment=HERD_BOOT=1\n'"ExecStart=$state/tree/shop/core/ops-up.sh"
  assert_file "$units/herd-shop-ops.service.d/own.conf" own
  refute_file "$units/herd-old-ops.service"
  [[ -e $units/herd-old-qa-ops.service ]]
}

@test "a take-over records what was deployed without a record" {
  labelled web shop web
  write_file "$state/volumes/web" /srv/web
  as_shop 'take_over_host web'
  assert_file "$owners/shop/history" $'shop ops1 shop::unknown\nshop ops1 shop::ID'
  assert_file "$owners/shop/services/web" "$(docker fake get web id)"
  assert_file "$owners/shop/volumes/web" '- /srv/web'
}

check_refused_take_over() { # PREPARATION MESSAGE
  rm -rf "$state"
  owner old ops1 old::ID web
  eval "$1"
  as_shop 'take_over_host web db'
  assert_status 2
  assert_output "$2"
  assert_file "$owners/old/history" 'old ops1 old::ID'
}

@test "a take-over neither merges deployments nor interrupts one" {
  each_row check_refused_take_over <<'END'
    owner shop ops1 shop::ID db                            | a take-over cannot merge deployments
    write_file "$owners/shop/states" 'old /srv/db'         | a take-over cannot merge deployments
    owner blog ops1 blog::B db                             | a take-over cannot merge deployments
    write_file "$HERD_ROOT/run/herd/old.deployment" token  | a deployment of old is in progress
END
}

@test "the previous owner's release keeps working after a take-over, but no other copy of it" {
  labelled web old web
  write_file "$owners/shop/history" 'old ops1 old::ID' 'shop ops1 shop::ID'
  write_file "$owners/shop/services/web" "$(docker fake get web id)"
  write_file "$GENERATED/project.conf" 'set_project old old::ID'
  as_shop 'require_ownership web'
  assert_status 2

  mkdir -p "$state/releases/shop"
  cp -a "$GENERATED" "$state/releases/shop/0123"
  GENERATED=$state/releases/shop/0123 as_shop 'require_ownership web; claim web; reuse_inventory
    echo "$deployment $first_name ${service_of[*]}"'
  assert_equal 'shop old web' "$output"
  refute_file "$owners/old"
}

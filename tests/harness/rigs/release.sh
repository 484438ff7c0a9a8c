# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with the light test that sources this file
# A released herdc, and a light host to which it deploys its starter. The argument of run.sh names the release.

release=${selected_sections[0]-}
[[ -n $release ]] || fail "name a commit of tests/upgrade/corpus"
require docker-registry skopeo debootstrap

in_repository() { git -c "safe.directory=$root" -C "$root" "$@"; }

build_release() { # DIRECTORY
  in_repository archive --prefix=release/ "$release" | tar -C "$WORK" -x
  "$WORK/release/tests/build.sh" quick herdc >"$WORK/release.log" 2>&1 || fail "$(tail -n 30 "$WORK/release.log")"
  cp "$WORK/release/build/quick/herdc" "$1/"
}

# Sets $released_herdc, and writes the project of its `herdc init` to $source, with the images from the cache.
write_released_starter() {
  in_repository cat-file -e "$release^{commit}" || skip "this clone lacks commit $release (git fetch --unshallow)"
  cached herdc "$release" build_release
  released_herdc=$cached/herdc

  mkdir -p "$home"
  env --unset=XDG_CONFIG_HOME HOME="$home" "$released_herdc" init "$WORK/e2e" \
    --hosts "root@ops100=$(address_of ops100)" >/dev/null
  mv -T "$WORK/e2e" "$source"
  shorten_route_intervals
  change cluster.herd '= backups' '= backups, backup_schedule = "manual", test_schedule = "manual"' # no systemd

  # A project without a `debian_tag` has the default of its release, which an upgrade must keep.
  sed -i '/^ *debian_tag *=/d' "$source/cluster.herd"
  export HERDC_DEBIAN=trixie
  if [[ $release == 5edef2a67 ]]; then
    HERDC_DEBIAN=bookworm
  fi
  prepare_base
  jq --slurpfile mirror "$base/herd.lock" --arg name ":$HERDC_DEBIAN-" \
    '.bases = ($mirror[0].bases | with_entries(select(.key | contains($name))))' "$source/herd.lock" >"$WORK/herd.lock"
  mv "$WORK/herd.lock" "$source/"
  HERDC=$released_herdc use_cached_project
}

sql() { on ops100 docker exec db psql --no-align --tuples-only --quiet --command "$1" app; }
add_rows() { sql "INSERT INTO notes SELECT generate_series($1, $2)"; } # FIRST LAST

# Starts the machines with the released herdc, which deploys the project. The backup has the rows 1 to 100 of the table
# `notes`, and only the WAL has row 101.
deploy_release() {
  HERDC=$released_herdc start_light_hosts ops100
  # The proxy starts before `web`, so Docker forwards the query for that name to a DNS server, which must answer.
  start dns python3 "$harness/python/debian_mirror.py" "$switch" "$network.1"
  write_file ops100 /etc/resolv.conf <<<"nameserver $network.1"
  on workstation git init --quiet
  expect 0 workstation herdc build
  commit "Start the project"
  deploy --wait 300
  sql 'CREATE TABLE notes (number int)'
  add_rows 1 100
  expect 0 workstation herdc run db-backup
  add_rows 101 101
}

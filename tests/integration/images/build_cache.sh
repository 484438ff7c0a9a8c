#!/usr/bin/env bash
# Usage: build_cache.sh [buildkit|legacy|buildah]…
# images/build.sh limits the build cache of a server, with each builder. It keeps the records of another project, also
# those that were made during one of its builds, and those of its own that the project has used.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require "$docker" dockerd buildah busybox runc
isolate "$@"

export HOME=$WORK/home DOCKER_CONFIG=$WORK/home DOCKER_HOST=unix://$WORK/docker.sock
if [[ -d /etc/docker ]]; then
  mount -t tmpfs tmpfs /etc/docker # dockerd writes a key there, and the scenarios check /etc
fi
mkdir "$WORK"/{data,buildah}
mount -t tmpfs tmpfs "$WORK/data"
mount -t tmpfs tmpfs "$WORK/buildah"
start dockerd dockerd --data-root "$WORK/data" --exec-root "$WORK/exec" --pidfile "$WORK/dockerd.pid" \
  --host "$DOCKER_HOST" --bridge=none --iptables=false --ip-forward=false --ip-masq=false --cgroup-parent "/${WORK##*/}"
trap 'stop "$started"' EXIT
wait_for 60 "dockerd" "$docker" version

export CONTAINERS_STORAGE_CONF=$WORK/storage.conf CONTAINERS_CONF=$WORK/containers.conf BUILDAH_RUNTIME=runc
printf '%s\n' '[storage]' 'driver = "vfs"' "graphroot = '$WORK/buildah'" "runroot = '$WORK/buildah-run'" \
  >"$CONTAINERS_STORAGE_CONF"
printf '%s\n' '[containers]' 'default_ulimits = ["nofile=1024:1024", "nproc=1024:1024"]' \
  '[engine]' 'cgroup_manager = "cgroupfs"' >"$CONTAINERS_CONF"

# The client of images/build.sh. It can lack BuildKit, and can run $WORK/meanwhile once, at the end of a build.
mkdir -p "$WORK"/{bin,home,project/app,other,meanwhile-context}
install /dev/stdin "$WORK/bin/docker" <<END
#!/bin/bash
export DOCKER_HOST=$DOCKER_HOST
case \${DOCKER_BUILDKIT-}:\$* in
  0:*Client.Version*) exec echo 26.1.0 ;;
  0:buildx*) exit 1 ;;
esac
$docker "\$@" || exit
if [[ \$1 == build && -e $WORK/meanwhile ]]; then
  bash "$WORK/meanwhile" && rm "$WORK/meanwhile"
fi
END

app=$WORK/project/app
program_kib=2048
cat >"$WORK/project/cluster.herd" <<'HERD'
cluster demo { domain = "test.example.com" }
image app { dockerfile = "app/Dockerfile", hermetic = true, allow HERD6050 because "the image never runs" }
HERD

# write_project DIRECTORY NAME: each run of a step writes a new UUID, so equal files prove that the cache was used.
write_project() {
  local directory=$1 name=$2
  cp /usr/bin/busybox "$directory/"
  echo "$name" | tee "$directory/program" >"$directory/page"
  cat >"$directory/Dockerfile" <<END
FROM scratch AS compiler
COPY busybox /
RUN ["/busybox", "sh", "-c", "/busybox cat /proc/sys/kernel/random/uuid >/dependencies # $name"]
COPY program /
RUN ["/busybox", "sh", "-c", "[ -s /program ] && /busybox cat /proc/sys/kernel/random/uuid /program >/compiled"]
FROM scratch
COPY --from=compiler /dependencies /compiled /
COPY page /
END
}

# file_of IMAGE PATH: prints the first line.
file_of() {
  local container
  container=$("$docker" create --network=none "$1" none)
  "$docker" cp "$container:$2" - | tar -xO | sed -n 1p
  "$docker" rm "$container" >/dev/null
}

# build_other DIRECTORY: builds without herdc, and prints the UUID of the last step. Only the cache keeps the result.
build_other() {
  "$docker" build --quiet --network=none --tag other "$1" >"$WORK/other.log" 2>&1 || fail "$(cat "$WORK/other.log")"
  file_of other /compiled
  "$docker" image rm other >/dev/null
}

builder=docker

# The script takes the engine for that of a server.
build_app() {
  local script=$WORK/project/generated/demo/images/build.sh
  DOCKER_HOST=ssh://server PATH=$WORK/bin:$PATH "$script" --builder="$builder" &>"$WORK/out"
}

# Builds, sets $dependencies to the UUID of that step, and removes the image, as images/gc.sh eventually does.
build_and_remove() {
  local id
  build_app || fail "$(cat "$WORK/out")"
  id=$("$docker" image ls --quiet --filter label=org.herdc.built-for | sed -n 1p)
  dependencies=$(file_of "$id" /dependencies)
  "$docker" image rm --force "$id" >/dev/null
}

# build_versions COUNT
build_versions() {
  local version
  for ((version = 0; version < $1; ++version)); do
    head --bytes="${program_kib}K" /dev/urandom >"$app/program"
    build_and_remove
  done
}

used_kib() { du --summarize --total --one-file-system --exclude='*.db' "$WORK"/{data,buildah} | sed -n '$s/\s.*//p'; }

# Sets $first to the UUID of the dependencies.
check_growth() {
  local before grown
  log "the disk stops growing, and the unchanged steps stay cached"
  build_versions 2
  first=$dependencies before=$(used_kib)
  build_versions 2
  grown=$(($(used_kib) - before))
  ((grown < program_kib)) || fail "two versions of $program_kib KiB have taken $grown KiB: $(cat "$WORK/out")"
  assert_equal "the dependencies" "$first" "$dependencies"
}

check_kept_stages() {
  log "neither failed builds nor those that skip a stage displace it"
  cp "$app/program" "$WORK/program"
  : >"$app/program"
  for _ in 1 2; do
    ! build_app || fail "the build has succeeded"
  done
  cp "$WORK/program" "$app/"
  for _ in 1 2; do
    echo more >>"$app/page"
    build_and_remove
  done
  build_versions 1
  assert_equal "the dependencies" "$first" "$dependencies"
}

check_concurrent_build() {
  local concurrent
  log "the records of a concurrent build stay"
  echo "$docker build --quiet --network=none --tag meanwhile $WORK/meanwhile-context" >"$WORK/meanwhile"
  build_versions 1
  concurrent=$(file_of meanwhile /compiled)
  "$docker" image rm meanwhile >/dev/null
  build_versions 2
  assert_equal "the concurrent build" "$concurrent" "$(build_other "$WORK/meanwhile-context")"
}

# prepare_projects NAME
prepare_projects() {
  write_project "$app" "app-$1"
  write_project "$WORK/other" "other-$1"
  write_project "$WORK/meanwhile-context" "meanwhile-$1"
  "$HERDC" build --quiet "$WORK/project/cluster.herd" >"$WORK/out" 2>&1 || fail "$(cat "$WORK/out")"
}

check_buildkit() {
  local theirs shared
  export DOCKER_BUILDKIT=1
  theirs=$(build_other "$WORK/other")
  check_growth
  check_kept_stages
  cp -r "$app" "$WORK/fork"
  shared=$(build_other "$WORK/fork")
  check_concurrent_build
  assert_equal "the build of another project" "$theirs" "$(build_other "$WORK/other")"
  assert_equal "a build from herdc's records" "$shared" "$(build_other "$WORK/fork")"
}

check_legacy() {
  local theirs
  export DOCKER_BUILDKIT=0
  theirs=$(build_other "$WORK/other")
  check_growth
  check_concurrent_build
  assert_equal "the build of another project" "$theirs" "$(build_other "$WORK/other")"
}

check_buildah() {
  local builder=buildah theirs
  local -a command=(buildah build --quiet --layers --network=none --tag other "$WORK/other")
  theirs=$("${command[@]}")
  check_growth
  assert_equal "the build of another project" "$theirs" "$("${command[@]}")"
}

if (($# == 0)); then
  set -- buildkit legacy buildah
fi
for name in "$@"; do
  log "$name"
  prepare_projects "$name"
  "check_$name"
done
log passed

# shellcheck shell=bash disable=SC2034  # variables such as $docker are used by the scripts that source this file
# What each test with real programs sources first: the paths of the checkout, a work directory $WORK in new namespaces,
# and background processes. $HERDC is the compiler under test. A test exits with status 77 if it is skipped.

harness=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(cd "$harness/../.." && pwd)
fakes=$root/tests/fakes
integration=$root/tests/integration
light=$root/tests/light
scenarios=$root/tests/scenarios
# shellcheck source=tests/harness/cache.sh
source "$harness/cache.sh"
# shellcheck source=tests/harness/commands.sh
source "$harness/commands.sh"
# shellcheck source=tests/harness/assertions.sh
source "$harness/assertions.sh"

# Prefer Debian's programs. /usr/local may have a Docker client that cannot give Debian's engine a MAC address.
export PATH=/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/sbin:/usr/local/bin
export LC_ALL=C.UTF-8
unset DOCKER_HOST DOCKER_CONTEXT DOCKER_CONFIG HERD_HOST
docker=/usr/bin/docker

skip() {
  printf 'SKIP: %s\n' "$*"
  exit 77
}

# require PROGRAM…: skips the test if a program is missing.
require() {
  local program
  for program in "$@"; do
    command -v "$program" >/dev/null || skip "$program is not installed (tests/packages.sh integration)"
  done
}

require_herdc() {
  [[ -n ${HERDC-} ]] || fail "HERDC must be set to the compiler under test"
  [[ -x $HERDC ]] || fail "$HERDC is not executable"
}

# thaw_containers WORK [SUDO…]: resumes the paused containers of a test. With cgroup v1, SIGKILL does not end them, so
# the test's PID namespace could never exit.
thaw_containers() {
  local state
  for state in /sys/fs/cgroup/freezer/"${1##*/}"{,-*}/{,docker/}*/freezer.state; do
    "${@:2}" tee "$state" <<<THAWED &>/dev/null || true # the container may have exited
  done
}

# isolate "$@": re-executes this script as root, through sudo if necessary, in new PID and mount namespaces. Its
# processes, mounts and work directory are cleaned up however it ends.
isolate() {
  [[ -z ${WORK-} ]] || return 0
  local inner='' status=0
  local -a as_root=(env)
  if ((EUID != 0)); then as_root=(sudo -n env); fi
  local -a unshare=(unshare --mount --pid --fork --kill-child --mount-proc --propagation private)
  "${as_root[@]}" "${unshare[@]}" true 2>/dev/null ||
    skip "cannot create namespaces; this requires root or passwordless sudo"
  local stale
  for stale in /var/tmp/herdc-test.*; do # left by runs that were killed before they could clean up
    if [[ -d $stale && ! -d /proc/${stale##*.} ]]; then "${as_root[@]}" rm -rf --one-file-system "$stale"; fi
  done
  local work=/var/tmp/herdc-test.$$
  # shellcheck disable=SC2317  # called by the trap
  leave() {
    local code=$?
    # The namespace's PID 1 is a child of unshare, which may be a child of sudo.
    local pid=$inner first
    while [[ -n $pid ]]; do
      first=$pid
      pid=$(pgrep -P "$pid" -x 'unshare|bash' | head -n 1) || true
      "${as_root[@]}" kill -KILL "$first" 2>/dev/null || true
    done
    thaw_containers "$work" "${as_root[@]}"
    if [[ -n $inner ]]; then wait "$inner" 2>/dev/null || true; fi
    # Remove the cgroups that a killed dockerd or systemd leaves behind. Their processes may still be exiting.
    for _ in {1..50}; do
      find /sys/fs/cgroup -depth -type d -path "*/${work##*/}*" -exec "${as_root[@]}" rmdir {} + 2>/dev/null && break
      sleep 0.2
    done
    if ((code != 0 && code != 77)) && declare -F keep_logs >/dev/null; then keep_logs "$work"; fi
    if [[ -n ${HERDC_KEEP-} ]]; then
      printf 'kept: %s\n' "$work"
    else
      "${as_root[@]}" rm -rf --one-file-system "$work"
    fi
  }
  trap leave EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM HUP
  mkdir -m 0755 "$work"
  "${as_root[@]}" WORK="$work" HERDC="${HERDC-}" CI="${CI-}" HERDC_DEBIAN="${HERDC_DEBIAN-}" \
    HERDC_CACHE="$cache" HERDC_SEED="${HERDC_SEED-}" HERDC_MINUTES="${HERDC_MINUTES-}" \
    HERDC_BENCH_RUNS="${HERDC_BENCH_RUNS-}" HERDC_BENCH_JOBS="${HERDC_BENCH_JOBS-}" \
    HERDC_BENCH_PATH="${HERDC_BENCH_PATH-}" "${unshare[@]}" "$0" "$@" &
  inner=$!
  wait "$inner" || status=$?
  inner=''
  exit "$status"
}

# Creates $WORK, for tests that need no namespaces.
work_directory() {
  WORK=$(mktemp -d "${TMPDIR:-/tmp}/herdc-test.XXXXXX")
  trap 'rm -rf "$WORK"' EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM HUP
}

# build_projects OUTPUT PROJECT…: compiles each project directory into OUTPUT/PROJECT.
build_projects() {
  local output=$1 project log
  shift
  for project in "$@"; do
    mkdir -p "$output/$project"
    cp -r "$project" "$output/source" # a build may update herd.lock
    log=$("$root/examples/build.sh" "$HERDC" "$output/source" --output "$output/$project" 2>&1) ||
      fail "$project does not compile: $log"
    rm -rf "$output/source"
  done
}

# code_blocks PAGE TAGS: prints the contents of the code blocks with these tags in a page below docs/.
code_blocks() { awk -v fence="\`\`\`$2" '/^```/ { inside = $0 == fence; next } inside' "$root/docs/$1"; }

# script_image SCRIPT…: prints the image in the `docker run` command of each script of a service or a job. The command
# has one word per line, and only flags precede the image.
script_image() {
  local script image
  for script in "$@"; do
    image=$(sed -En "/^  run_command=\(/,/^  \)/ { s/^    '?([[:alnum:]][^ ']*)'?\$/\1/p; T; q }" "$script")
    [[ -n $image ]] || fail "$script has no image"
    printf '%s\n' "$image"
  done
}

# start NAME COMMAND…: runs a command in the background, with its output in $WORK/NAME.log. Sets $started to its PID.
start() {
  local name=$1
  shift
  "$@" >"$WORK/$name.log" 2>&1 &
  started=$!
}

# stop PID: sends SIGTERM, and SIGKILL after 20 seconds.
stop() {
  local pid=$1 tries
  kill -TERM "$pid" 2>/dev/null || true
  for ((tries = 0; tries < 200; ++tries)); do
    kill -0 "$pid" 2>/dev/null || break
    sleep 0.1
  done
  kill -KILL "$pid" 2>/dev/null || true
  wait "$pid" 2>/dev/null || true
}

# wait_for SECONDS LABEL COMMAND…: repeats COMMAND until it succeeds, and fails the test on a timeout.
wait_for() {
  local limit=$((SECONDS + $1)) what=$2
  shift 2
  until "$@" >/dev/null 2>&1; do
    if ((SECONDS >= limit)); then
      tail -n 5 "$WORK"/*.log >&2 || true
      fail "timed out waiting for $what"
    fi
    sleep 0.2
  done
}

# Prints an unused port on loopback.
free_port() {
  local port
  for port in $(shuf -i 20000-29999 -n 50); do
    if ! (: <"/dev/tcp/127.0.0.1/$port") 2>/dev/null; then
      printf '%s\n' "$port"
      return
    fi
  done
  fail "no free port on loopback"
}

# registry DIRECTORY: starts a docker-registry on loopback. Sets $registry to its host:port, and $registry_pid.
registry() {
  local port directory=$1
  mkdir -p "$directory"
  port=$(free_port)
  registry=127.0.0.1:$port
  cat >"$directory/config.yml" <<CONFIG
version: 0.1
log: { level: warn }
storage: { filesystem: { rootdirectory: $directory/data } }
http: { addr: $registry }
CONFIG
  start registry docker-registry serve "$directory/config.yml"
  registry_pid=$started
  wait_for 20 "the registry on loopback" bash -c ": </dev/tcp/127.0.0.1/$port"
}

# private_registry ADDRESS DATA PASSWORD [HTTP_SETTINGS]: writes the configuration of a docker-registry that admits only
# the user `ci`, and prints its path.
private_registry() {
  perl -e 'print "ci:", crypt(<STDIN> =~ s/\n//r, q($2b$04$abcdefghijklmnopqrstuu)), "\n"' <<<"$3" >"$WORK/htpasswd"
  echo "{ version: 0.1, storage: { filesystem: { rootdirectory: $2 } }," \
    "auth: { htpasswd: { realm: test, path: $WORK/htpasswd } },
    http: { addr: '$1', ${4-} } }" >"$WORK/private-registry.yml"
  echo "$WORK/private-registry.yml"
}

# mirror_for_skopeo HOME: configures $registry as the mirror of docker.io for programs that run with this HOME.
mirror_for_skopeo() {
  mkdir -p "$1/.config/containers"
  cat >"$1/.config/containers/registries.conf" <<CONFIG
[[registry]]
location = "docker.io"
[[registry.mirror]]
location = "$registry"
insecure = true
CONFIG
}

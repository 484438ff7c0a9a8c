#!/usr/bin/env bash
# `herdc lock` against a real registry on loopback, and `herdc build` without any network.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require docker-registry skopeo python3 strace
isolate "$@"

cd "$WORK"
cat >cluster.herd <<'HERD'
cluster lock {
  domain   = "test.example.com"
  registry = "registry.test.example.com:5000"
}

base tiny { repository = "docker.io/library/tiny", tag = "1.0" }

image small { base = tiny, labels { purpose = "test" } }
HERD

# pushed TAG CONTENT: pushes a tiny image, and prints its digest.
pushed() {
  rm -rf "$WORK/image"
  "$integration/images/tiny_image.py" "$WORK/image" "$2"
  skopeo copy --quiet --dest-tls-verify=false "oci:$WORK/image" "docker://$registry/library/tiny:$1"
}

# herdc STATUS ARG…: runs herdc, which must exit with STATUS.
herdc() {
  local code=$1 found=0
  shift
  HOME=$WORK/home "$HERDC" "$@" >out 2>&1 || found=$?
  [[ $found == "$code" ]] || fail "herdc $*: exit status $found, expected $code: $(cat out)"
}

registry "$WORK/registry"
mirror_for_skopeo "$WORK/home"
digest=$(pushed 1.0 first)

log "a base that is not pinned stops the build"
herdc 1 build cluster.herd
grep -q 'HERD[0-9]\{4\}' out || fail "no diagnostic: $(cat out)"
[[ ! -e generated ]] || fail "something was written"

log "herdc lock records the digest that the registry has"
herdc 0 lock cluster.herd
grep -qF "$digest" herd.lock || fail "herd.lock lacks $digest: $(cat herd.lock)"
cp -p herd.lock first.lock
herdc 0 lock cluster.herd
cmp herd.lock first.lock || fail "a second lock changed herd.lock"

log "herdc build uses the pinned digest, without network access"
# The leak checker of a sanitizer build cannot work under strace.
ASAN_OPTIONS=detect_leaks=0 strace -f -qq -e trace=socket,connect -o calls "$HERDC" build cluster.herd >out 2>&1 ||
  fail "$(cat out)"
[[ ! -s calls ]] || fail "herdc build used the network: $(head -n 3 calls)"
grep -qx "FROM docker.io/tiny:1.0@$digest" generated/lock/images/small/Dockerfile ||
  fail "no pinned FROM: $(cat generated/lock/images/small/Dockerfile)"
cp -p herd.lock first.lock

log "the other compile-time commands open no socket"
for command in check 'build --check' 'plan --from .' test graph lineage \
  'fmt --diff' 'blame images/small/Dockerfile'; do
  # shellcheck disable=SC2086 # the command has several words
  ASAN_OPTIONS=detect_leaks=0 strace -f -qq -e trace=socket,connect -e signal=none -o calls \
    "$HERDC" $command >out 2>&1 ||
    (($? == 1)) || fail "herdc $command: $(cat out)"
  [[ ! -s calls ]] || fail "herdc $command used the network: $(head -n 3 calls)"
done

log "another image under the same tag changes nothing that is built"
other=$(pushed 1.0 second)
[[ $other != "$digest" ]] || fail "the test pushed the same image twice"
herdc 0 build cluster.herd
grep -qF "$digest" generated/lock/images/small/Dockerfile || fail "the build followed the tag"

log "a missing tag and an unreachable registry are reported, and herd.lock is unchanged"
cp -p herd.lock kept.lock
sed -i 's/"1.0"/"9.9"/' cluster.herd
found=0
HOME=$WORK/home "$HERDC" lock cluster.herd >out 2>&1 || found=$?
[[ $found == 1 || $found == 2 ]] || fail "a missing tag: exit status $found: $(cat out)"
grep -q '9\.9' out || fail "the message does not name the tag: $(cat out)"
cmp herd.lock kept.lock || fail "a failed lock changed herd.lock"
stop "$registry_pid"
rm herd.lock
sed -i 's/"9.9"/"1.0"/' cluster.herd
found=0
HOME=$WORK/home "$HERDC" lock cluster.herd >out 2>&1 || found=$?
[[ $found == 2 ]] || fail "no registry: exit status $found, expected 2: $(cat out)"
[[ ! -e herd.lock ]] || ! grep -q sha256: herd.lock || fail "herd.lock has a digest from nowhere: $(cat herd.lock)"

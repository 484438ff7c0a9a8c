# shellcheck shell=bash disable=SC2154  # $integration, $root and $WORK come from sandbox.sh
export HERDC

# variant NAME SED [LOCK_SED]: builds an edited copy of the source and of herd.lock.
variant() {
  mkdir -p "$WORK/$1"
  cp "$integration/schedulers/mesos_slave/mesos.asc" "$WORK/$1/"
  sed "${3-}" "$root/tests/support/herd.lock" >"$WORK/$1/herd.lock"
  sed "$2" "$integration/schedulers/mesos_slave/cluster.herd" >"$WORK/$1/cluster.herd"
  "$HERDC" build "$WORK/$1/cluster.herd" >"$WORK/$1.out" 2>&1 || fail "$1: $(cat "$WORK/$1.out")"
  "$HERDC" check --print=model "$WORK/$1/cluster.herd" >"$WORK/$1/model" 2>/dev/null
}

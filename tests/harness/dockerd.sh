# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with the script that sources this file
# A private dockerd and a base image, for tests that build and run real containers. Source it after sandbox.sh, and set
# $data to dockerd's data directory.

# dockerd writes to /etc/docker, so it gets an overlay of /etc.
# shellcheck disable=SC2016 # the inner shell expands these
private_etc='
  mkdir -p "$0/upper" "$0/work"
  mount -t overlay -o "lowerdir=/etc,upperdir=$0/upper,workdir=$0/work" overlay /etc
  exec "$@"'

# engine NAME OPTION…: starts a dockerd on $data, and sets $dockerd to its PID.
engine() {
  local name=$1
  shift
  start "$name" unshare --mount --propagation private sh -ec "$private_etc" "$WORK/etc" dockerd --data-root "$data" \
    --exec-root "$WORK/exec" --pidfile "$WORK/dockerd.pid" \
    --host "unix://$WORK/docker.sock" --bridge=none --iptables=false --ip-forward=false --ip-masq=false \
    --registry-mirror "http://$registry" --cgroup-parent "/${WORK##*/}" "$@"
  dockerd=$started
  wait_for 60 "dockerd" "$docker" version
}

# base IMAGE: imports a minimal Debian, trimmed like the official slim images, that uses this host's apt mirror. Its
# release is that of tests/harness/debian.sh whatever the tag says, so that HERDC_DEBIAN can run a test with either.
base() {
  local tree=$WORK/base
  mkdir "$tree"
  tar --numeric-owner -C "$tree" -xf "$("$harness/debian.sh")"
  rm -rf "$tree/usr/share/doc"/* "$tree/usr/share/man" "$tree/usr/share/info" "$tree/usr/share/locale"/*
  printf 'path-exclude /usr/share/%s/*\n' doc man info locale >"$tree/etc/dpkg/dpkg.cfg.d/docker"
  apt-config dump Acquire | grep -Ei '^Acquire::(ftp|https?)::' >"$tree/etc/apt/apt.conf.d/01host" || true
  tar --numeric-owner -C "$tree" -c . | "$docker" import --change 'CMD ["bash"]' - "$1" >/dev/null
  rm -rf --one-file-system "$tree"
}

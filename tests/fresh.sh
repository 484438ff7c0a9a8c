#!/usr/bin/env bash
# Runs the README's two commands in a minimal Debian with only git installed, from a fresh clone. This verifies that the
# package list is complete and that nothing outside the repository is needed.
#
#   tests/fresh.sh [RELEASE]         Run both commands as root, on bookworm or trixie (default)
#   tests/fresh.sh --only WHICH      Run only `examples` or `tests`
#   tests/fresh.sh --sudo            Run as a regular user with sudo
#   tests/fresh.sh --run COMMAND     Run another command in the clone
#   tests/fresh.sh --package FILE    Install this .deb instead of cloning, then create and build a project
#   tests/fresh.sh --keep            Keep the root file system and print its path
#   tests/fresh.sh … -- ARGUMENT…    Pass arguments to the last command, as in `-- --extended`
#
# The clone contains the last commit of this checkout. Requires root. Everything runs in separate mount, PID and UTS
# namespaces, so no process outlives this script.
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
arguments=("$@")
commands=(./examples/run.sh ./tests/run.sh)
user=root
keep=false
extra=()
package=
release=trixie

while (($#)); do
  case $1 in
    --only)
      case ${2-} in
        examples) commands=(./examples/run.sh) ;;
        tests) commands=(./tests/run.sh) ;;
        *) printf 'tests/fresh.sh: --only requires examples or tests\n' >&2 && exit 2 ;;
      esac
      shift
      ;;
    --run) commands=("${2:?--run needs a command}") && shift ;;
    --package) package=$(realpath "${2:?--package needs a file}") && shift ;;
    bookworm | trixie) release=$1 ;;
    --sudo) user=builder ;;
    --keep) keep=true ;;
    --) shift && extra=("$@") && break ;;
    -h | --help) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' tests/fresh.sh && exit 0 ;;
    *) printf 'tests/fresh.sh: unknown option %s (try --help)\n' "$1" >&2 && exit 2 ;;
  esac
  shift
done

if ((EUID != 0)); then
  printf 'tests/fresh.sh: root is required to create a root file system; try: sudo tests/fresh.sh\n' >&2
  exit 2
fi
log() { printf '\n== %s\n' "$*"; }

# The outer process owns the directory, and the inner one, in the namespaces, owns every mount and process. The mounts
# disappear with the inner process, so removing the directory can never descend into /sys or /dev.
if [[ ${HERDC_FRESH-} == "" ]]; then
  mkdir -p build/cache
  for stale in build/cache/fresh.*; do # left by runs that were killed before they could clean up
    if [[ -d $stale && ! -d /proc/${stale##*.} ]]; then rm -rf --one-file-system "$stale"; fi
  done
  work=$PWD/build/cache/fresh.$$
  inner=
  # shellcheck disable=SC2317  # called by the trap
  leave() {
    # With --kill-child, the kernel kills every process in the namespace when unshare exits.
    if [[ -n $inner ]] && kill -KILL "$inner" 2>/dev/null; then wait "$inner" 2>/dev/null || true; fi
    if $keep; then printf 'kept: %s\n' "$work/root"; else rm -rf --one-file-system "$work"; fi
  }
  trap leave EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM HUP
  mkdir "$work"
  HERDC_FRESH=$work unshare --mount --pid --uts --fork --kill-child --propagation private \
    tests/fresh.sh "${arguments[@]}" &
  inner=$!
  status=0
  wait "$inner" || status=$?
  inner=
  exit "$status"
fi
work=$HERDC_FRESH
root=$work/root

log "a minimal Debian $release"
tarball=$(tests/harness/debian.sh "$release")
mkdir "$root"
tar --numeric-owner -C "$root" -xf "$tarball"

# debootstrap has configured this host's mirror, which may need its credentials and proxies.
if [[ -e /etc/apt/auth.conf.d ]]; then cp -a /etc/apt/auth.conf.d "$root/etc/apt/"; fi
apt-config dump Acquire | grep -Ei '^Acquire::(ftp|https?)::' >"$root/etc/apt/apt.conf.d/01host" || true
cp -L /etc/resolv.conf "$root/etc/resolv.conf"
printf 'fresh\n' >"$root/etc/hostname"
hostname fresh
printf '127.0.0.1 localhost\n127.0.1.1 fresh\n::1 localhost\n' >"$root/etc/hosts"

mount --bind "$root" "$root"
mount -t proc proc "$root/proc"
mount --rbind /sys "$root/sys"
mount --rbind /dev "$root/dev"
mount -t tmpfs tmpfs "$root/run"

# Use pivot_root instead of chroot, because a container engine enters containers through their mount namespace.
# shellcheck disable=SC2016  # the inner shell expands these
enter='cd "$0" && pivot_root . mnt && umount --lazy /mnt && cd / && exec "$@"'
inside() {
  env -i HOME=/root TERM="${TERM-dumb}" LANG=C.UTF-8 ${CI:+CI="$CI"} ${http_proxy:+http_proxy="$http_proxy"} \
    PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive \
    unshare --mount --propagation private sh -c "$enter" "$root" "$@"
}

bare=(git ca-certificates)
if [[ $user != root ]]; then bare+=(sudo); fi
if ! inside sh -c 'apt-get -q update && apt-get -q install -y --no-install-recommends "$@"' sh "${bare[@]}" \
  >"$work/apt.log" 2>&1; then
  tail -n 20 "$work/apt.log" >&2
  exit 2
fi

if [[ $package ]]; then
  log "$(basename "$package")"
  install -m 0644 "$package" "$root/tmp/herdc.deb"
  inside sh -c 'apt-get -q install -y --no-install-recommends /tmp/herdc.deb' >"$work/apt.log" 2>&1 ||
    { tail -n 20 "$work/apt.log" >&2 && exit 2; }
  inside sh -c 'set -x && herdc --version && herdc init /root/shop --hosts 10.0.0.1 && herdc build /root/shop'
  exit
fi

log "a fresh clone of $(git rev-parse --short HEAD), $(git log -1 --format=%s)"
if [[ -n $(git status --porcelain --untracked-files=no) ]]; then
  printf 'note: uncommitted changes in this checkout are not part of the clone\n'
fi
home=/root
if [[ $user != root ]]; then
  home=/home/$user
  inside useradd --create-home --shell /bin/bash "$user"
  printf '%s ALL=(ALL) NOPASSWD: ALL\n' "$user" >"$root/etc/sudoers.d/$user"
fi
git bundle create --quiet "$work/herdc.bundle" HEAD "$(git rev-parse --symbolic-full-name HEAD)"
install -m 0644 "$work/herdc.bundle" "$root/tmp/herdc.bundle"
inside su "$user" -c "git -c advice.detachedHead=false clone --quiet /tmp/herdc.bundle $home/herdc"

status=0
count=${#commands[@]}
for ((i = 0; i < count; ++i)); do
  line="cd $home/herdc && ${commands[i]}"
  if ((i == count - 1 && ${#extra[@]})); then line+=" $(printf '%q ' "${extra[@]}")"; fi
  if [[ -n ${CI-} ]]; then line="export CI=$(printf '%q' "$CI"); $line"; fi
  log "\$ ${commands[i]}"
  result=0
  TIMEFORMAT="== ${commands[i]//%/%%}: %0R s elapsed, %0U s of user time and %0S s of system time"
  time inside su "$user" -c "$line" || result=$?
  log "${commands[i]}: exit status $result"
  if ((result != 0)); then status=1; fi
done
if [[ -n $(inside su "$user" -c "git -C $home/herdc status --porcelain") ]]; then
  log "the commands changed committed files:"
  inside su "$user" -c "git -C $home/herdc status --short"
  status=1
fi
exit "$status"

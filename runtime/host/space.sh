# shellcheck shell=bash
# How full the file systems of this host are.
import common/outcomes common/paths common/untrusted docker/client

readonly nearly_full_percent=90
readonly disk_seconds=10 # the time in which a file system must respond; a lost NFS server never does

# The result of measure_space: `bytes` and `inodes` in use, and their limits `max_bytes` and `max_inodes`. The limits
# leave out what is reserved for root. They are 0 if the file system has none, as for the inodes of btrfs.
declare -gA space=()

# measure_space PATH: sets `space` for the file system of a path. Returns `over_limit` if that does not respond, and 1
# for any other error.
measure_space() {
  local answer bytes free_bytes inodes free_inodes
  answer=$(exec timeout --kill-after=1 "$disk_seconds" df --block-size=1 --output=used,avail,iused,iavail -- "$1" \
    2>/dev/null) || return "$(($? == 1 ? 1 : over_limit))"
  answer=${answer##*$'\n'}
  read -r bytes free_bytes inodes free_inodes <<<"${answer//-/0}"
  space=([bytes]=$bytes [max_bytes]=$((bytes + free_bytes)) [inodes]=$inodes [max_inodes]=$((inodes + free_inodes)))
}

# check_space SERVICE PATH: reports the check `space`, unless the path does not exist.
check_space() {
  local resource=$1 path=$2 status=0 message=''
  measure_space "$path" || status=$?
  if ((status == over_limit)); then
    message="the disk of $path does not respond"
  elif ((status != 0)); then
    return 0
  elif is_nearly_full bytes; then
    message="the disk of $path is $REPLY% full; free some space, or enlarge it"
  elif is_nearly_full inodes; then
    message="the disk of $path uses $REPLY% of its inodes; delete some files, or enlarge it"
  fi

  if [[ -n $message && $status == 0 ]] && ! is_full bytes && ! is_full inodes; then
    report_forecast "$resource" space "$path" "$message"
  else
    report_check "$resource" space "$path" "$message"
  fi
}

# is_full bytes|inodes
is_full() { is_used_to 100 "$1"; }

# is_nearly_full bytes|inodes
is_nearly_full() { is_used_to "$nearly_full_percent" "$1"; }

# is_used_to PERCENT bytes|inodes: tests an element of `space`, and returns its percentage in REPLY.
is_used_to() {
  local used=${space[$2]} limit=${space[max_$2]}
  ((limit > 0)) || return 1
  REPLY=$((used * 100 / limit))
  ((REPLY >= $1))
}

# for_each_docker_directory COMMAND...: runs a command with each directory of Docker's images and containers.
for_each_docker_directory() {
  docker_setting DockerRootDir || return 0
  "$@" "$REPLY"
  if [[ -d $system_root/var/lib/containerd ]]; then # it has the images of the containerd image store
    "$@" "$system_root/var/lib/containerd"
  fi
}

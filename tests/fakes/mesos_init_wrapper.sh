#!/usr/bin/env bash
# A fake mesos-init-wrapper. Prints the arguments that the wrapper would pass to the agent, each terminated by NUL.
#
#   mesos_init_wrapper.sh ROOT PROGRAM      PROGRAM is mesos-slave or mesos-agent. ROOT is "" for the real /etc.
#
# Sources, which agree except where a comment names one of them:
#   [M] mesos-slave: mesosphere/mesos-deb-packaging 54ec74a, mesos-init-wrapper, function `slave`
#   [C] mesos-agent: m3scluster/clusterd abc0162, support/packaging/common/mesos-init-wrapper.in, function `agent`.
#       The file is the same in all releases from v1.11.0-0.5.1 to v1.11.0-0.9.0.
set -o errexit -o nounset -o pipefail
root=$1 program=$2
arguments=()

# Sets `files` to the entries of a directory that the wrapper considers.
list() {
  if [[ $program == mesos-slave ]]; then
    files=("$1"/*) # [M] A glob follows symlinks and skips hidden files.
  else
    # [C] `find_files` follows no symlinks, includes hidden files, and skips those of package managers.
    mapfile -t files < <(find "$1" -maxdepth 1 -type f ! -name '*.dpkg-dist' ! -name '*.rpmnew' 2>/dev/null | sort)
  fi
}

# [M, C] /etc/default is sourced, and four variables become flags. [M] exports the others since 8826859 (Mesos 0.26).
for file in "$root/etc/default/mesos" "$root/etc/default/$program"; do
  if [[ -f $file ]]; then
    set -o allexport
    # shellcheck source=/dev/null
    . <(sed "s|cat /etc/|cat $root/etc/|" "$file")
    set +o allexport
  fi
done
if [[ -n ${MASTER-} ]]; then arguments+=("--master=$MASTER"); fi
if [[ -n ${IP-} ]]; then arguments+=("--ip=$IP"); fi
if [[ -n ${LOGS-} ]]; then arguments+=("--log_dir=$LOGS"); fi
if [[ -n ${ISOLATION-} ]]; then arguments+=("--isolation=$ISOLATION"); fi

# [M, C] Each file is a flag, and `?NAME` is one without a value; in [M] since a245843 (Mesos 0.20).
list "$root/etc/$program"
for file in "${files[@]}"; do
  if [[ -f $file ]]; then
    name=${file##*/}
    if [[ $name == '?'* ]]; then arguments+=("--${name#\?}"); else arguments+=("--$name=$(cat "$file")"); fi
  fi
done

# [M, C] The non-empty files of these two directories are joined.
for directory in attributes resources; do
  list "$root/etc/$program/$directory/"
  text=''
  for file in "${files[@]}"; do
    if [[ -s $file ]]; then text+="${text:+;}${file##*/}:$(cat "$file")"; fi
  done
  if [[ -n $text ]]; then arguments+=("--$directory=$text"); fi
done

# [M, C] The wrapper consumes --no-logger; in [M] since fd3c386 (Mesos 0.26).
for argument in "${arguments[@]}"; do
  if [[ $argument != --no-logger ]]; then
    printf '%s\0' "$argument"
  fi
done

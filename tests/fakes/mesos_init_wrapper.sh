#!/usr/bin/env bash
# A fake mesos-init-wrapper, modelled on Mesosphere's packages (mesosphere/mesos-deb-packaging at 54ec74a). Prints the
# arguments that the wrapper would pass to the agent, each terminated by NUL.
#
#   mesos_init_wrapper.sh ROOT PROGRAM      PROGRAM is mesos-slave or mesos-agent. ROOT is "" for the real /etc.
set -o errexit -o nounset -o pipefail
root=$1 program=$2
arguments=()

# Source /etc/default, with the absolute paths in its command substitutions moved below ROOT.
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

for file in "$root/etc/$program"/*; do
  if [[ -f $file ]]; then
    name=${file##*/}
    if [[ $name == '?'* ]]; then arguments+=("--${name#\?}"); else arguments+=("--$name=$(cat "$file")"); fi
  fi
done

for directory in attributes resources; do
  if [[ -d $root/etc/$program/$directory ]]; then
    text=''
    for file in "$root/etc/$program/$directory"/*; do
      if [[ -s $file ]]; then text+="${text:+;}${file##*/}:$(cat "$file")"; fi
    done
    if [[ -n $text ]]; then arguments+=("--$directory=$text"); fi
  fi
done

# The real wrapper removes this string from anywhere in the joined arguments.
kept=()
for argument in "${arguments[@]}"; do
  if [[ $argument == *--no-logger* ]]; then argument=${argument//--no-logger/}; fi
  if [[ -n $argument ]]; then kept+=("$argument"); fi
done
printf '%s\0' "${kept[@]}"

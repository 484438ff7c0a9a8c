# shellcheck shell=bash
# The flags of `docker run`, each of which is one word of the form --NAME=VALUE.

declare -gA flag_kind=() # the second column of flags.tsv, by the name of the flag
updatable_flags=()       # the names of the flags that `docker update` can change

read_flag_table() {
  local name kind
  while read -r name kind; do
    [[ $name != '#'* ]] || continue
    flag_kind[$name]=$kind
    if [[ $kind == update || $kind == raise ]]; then
      updatable_flags+=("$name")
    fi
  done <<<"${runtime_files['docker/flags.tsv']}"
}
read_flag_table

# is_updatable FLAG
is_updatable() {
  local name=${1%%=*}
  [[ $name == --?* && ${flag_kind[${name#--}]-} =~ ^(update|raise)$ ]]
}

# to_inspected_unit NAME VALUE: converts the value of an updatable flag to the form that `docker inspect` shows, and
# returns it in REPLY: bytes for a size, and billionths for `cpus`. The empty value means that there is no limit.
to_inspected_unit() {
  local name=$1 value=$2 fraction=''
  case $name:$value in
    restart:*) REPLY=${value%:0} REPLY=${REPLY:-no} ;; # `on-failure:0` is `on-failure`
    cpus:*)
      if [[ $value == *.* ]]; then
        fraction=${value#*.}
      fi
      fraction+=000000000
      REPLY=$((10#0${value%%.*} * 1000000000 + 10#${fraction:0:9}))
      ;;
    *k) REPLY=$((${value%k} << 10)) ;;
    *m) REPLY=$((${value%m} << 20)) ;;
    *g) REPLY=$((${value%g} << 30)) ;;
    *) REPLY=${value%b} REPLY=${REPLY:-0} ;;
  esac
}

# from_inspected_unit NAME VALUE: does the opposite, for a message.
from_inspected_unit() {
  local name=$1 value=$2 unit
  if [[ $name == restart ]]; then
    REPLY=$value
  elif ((value <= 0)); then
    REPLY=none
  elif [[ $name == cpus ]]; then
    printf -v REPLY %d.%09d "$((value / 1000000000))" "$((value % 1000000000))"
    while [[ $REPLY == *.* && $REPLY == *[.0] ]]; do
      REPLY=${REPLY%?}
    done
  else
    for unit in b k m g; do
      [[ $unit != g && $((value % 1024)) == 0 ]] || break
      value=$((value / 1024))
    done
    REPLY=$value$unit
  fi
}

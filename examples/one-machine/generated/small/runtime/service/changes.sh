# shellcheck shell=bash
# The list of differences between the host and the script, which explains an action to the user.
import common/messages docker/flags

changes=() # such as "memory: 256m -> 384m"

forget_changes() { changes=(); }

add_change() { changes+=("$*"); }

# compare_setting NAME OLD NEW: adds a change if the values differ.
compare_setting() {
  if [[ $2 != "$3" ]]; then
    add_change "$1: $2 -> $3"
  fi
}

# log_action ACTION: logs an action with its reasons.
log_action() {
  local change
  log "$1"
  for change in "${changes[@]}"; do
    print_line "  $change"
  done
}

# compare_descriptions OLD NEW: adds each setting that differs between two descriptions; see description.sh.
compare_descriptions() {
  local old_text=$1 new_text=$2 line key value count=${#changes[@]}
  local -A old=() new=()
  [[ $old_text != "$new_text" ]] || return 0
  if [[ -z $old_text ]]; then # it was too long for a label
    add_change "definition changed"
    return 0
  fi

  while IFS= read -r line; do
    split_setting "$line"
    old[${REPLY%%$'\n'*}]=${REPLY#*$'\n'}
  done <<<"$old_text"
  while IFS= read -r line; do
    split_setting "$line"
    key=${REPLY%%$'\n'*} value=${REPLY#*$'\n'}
    new[$key]=$value
    if [[ -z ${old[$key]+known} || ${old[$key]} != "$value" ]]; then
      add_change "$key: ${old[$key]-none} -> $value"
    fi
  done <<<"$new_text"
  for key in "${!old[@]}"; do
    if [[ -z ${new[$key]+known} ]]; then
      add_change "$key: ${old[$key]} -> none"
    fi
  done

  if ((${#changes[@]} == count)); then
    add_change "the order or the number of the options changed"
  fi
}

# split_setting LINE: returns two lines in REPLY: the key by which a line of a description is compared, and its value.
split_setting() {
  local line=$1 name value
  if [[ $line == "$'"* ]]; then # `printf %q` quotes a word with non-printable bytes like this
    line=${line:2:-1}
  fi
  name=${line%%=*} value=${line#*=}
  name=${name#--}

  if [[ $line != --?*=* ]]; then
    REPLY=$line$'\n'set
  elif [[ $name == secret-env && $value == =* ]]; then
    REPLY="secret ${value#=}"$'\n''in a string'
  elif [[ $name == secret-env ]]; then
    REPLY="env ${value%%=*}"$'\n'"secret ${value#*=}"
  elif [[ $name == argument || ${flag_kind[$name]-} == named ]]; then
    REPLY="$name ${value%%=*}"$'\n'${value#*=}
  elif [[ ${flag_kind[$name]-} == list ]]; then
    REPLY=$name=$value$'\n'set
  else
    REPLY=$name$'\n'$value
  fi
}

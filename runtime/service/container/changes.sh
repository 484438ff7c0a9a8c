# shellcheck shell=bash
# The list of differences between the host and the script, which explains an action to the user.
import common/messages docker/flags

changes=()         # such as "memory: 256m -> 384m"
changed_secrets=() # the names of the secrets that are among those changes

forget_changes() { changes=() changed_secrets=(); }

add_changed_secret() { changed_secrets+=("$1"); }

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
  local old_text=$1 new_text=$2 count=${#changes[@]}
  [[ $old_text != "$new_text" ]] || return 0
  if [[ -z $old_text ]]; then # it was too long for a label
    add_change "definition changed"
    return 0
  fi

  compare_images "$old_text" "$new_text"
  to_source_terms "$old_text"
  old_text=$REPLY
  to_source_terms "$new_text"
  new_text=$REPLY
  compare_settings "$old_text" "$new_text"
  if ((${#changes[@]} == count)) && [[ $old_text != "$new_text" ]]; then
    add_change "the order or the number of the options changed"
  fi
}

# compare_images OLD NEW: adds a change if two descriptions have different image IDs, which alone decide what runs. It
# shows the references instead if they differ, unless herdc has generated the tag.
compare_images() {
  local pattern=$'^--image=([^\n]*)\n--image-id=([^\n]*)' old_reference old_id
  [[ $1 =~ $pattern ]] || return 0
  old_reference=${BASH_REMATCH[1]} old_id=${BASH_REMATCH[2]}
  [[ $2 =~ $pattern ]] || return 0
  local reference=${BASH_REMATCH[1]} id=${BASH_REMATCH[2]}

  if [[ $id == "$old_id" ]]; then
    return 0
  elif [[ $reference != "$old_reference" && (-z $id || ! $reference =~ :[0-9a-f]{32}$) ]]; then
    add_change "image: $old_reference -> $reference"
  else
    add_change "image: $old_id -> ${id:-$reference}"
  fi
}

# to_source_terms DESCRIPTION: returns it in REPLY, with the fields of the source in place of herdc's own labels. It
# leaves out the image, and the flags that only accompany another one. backend/docker/state.cpp does the same.
to_source_terms() {
  local line result='' protocol port timeout start_period retries name path
  while IFS= read -r line; do
    case $line in
      --image=* | --image-id=*) ;;
      --memory-swap=*)
        if [[ $'\n'$1$'\n' != *$'\n'--memory=${line#*=}$'\n'* ]]; then
          result+=$line$'\n'
        fi
        ;;
      --no-healthcheck=*)
        if [[ $1 != *--label=org.herdc.check=* ]]; then
          result+=$line$'\n'
        fi
        ;;
      --label=org.herdc.check=*)
        line=${line#*check=}
        read -r protocol port timeout start_period retries name path <<<"${line//\\ / }"
        printf -v line -- '--health.%s\n' "protocol=$protocol" "port=$port" "timeout=${timeout}ms" \
          "start_period=${start_period}s" "retries=$retries" "host=$name" "path=$path"
        result+=$line
        ;;
      --label=org.herdc.link.*) result+=--address\ of\ ${line#*.link.}$'\n' ;;
      --label=org.herdc.*) result+=--${line#*.herdc.}$'\n' ;;
      *) result+=$line$'\n' ;;
    esac
  done <<<"$1"
  REPLY=${result%$'\n'}
}

# compare_settings OLD NEW: adds each setting that differs between two results of to_source_terms.
compare_settings() {
  local old_text=$1 new_text=$2 line key value
  local -A old=() new=()
  while IFS= read -r line; do
    [[ -n $line ]] || continue
    split_setting "$line"
    old[${REPLY%%$'\n'*}]=${REPLY#*$'\n'}
  done <<<"$old_text"
  while IFS= read -r line; do
    [[ -n $line ]] || continue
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

# shellcheck shell=bash
# Printing the script's command for this host, in a form that can be pasted into a shell.
import common/messages common/this_host docker/images host/isolation host/ownership service/container/definition
import service/container/settings service/network/isolation service/network/network service/volumes/anonymous_volumes
import service/volumes/volumes

# Implements --print. It needs neither root nor the host's address, so HERD_HOST=NAME works on any machine.
print_command() {
  local network
  local -A kept_volumes=()
  local -a words variables=() aliases
  identify_host
  at_host "$host" ||
    die "$could_not_run" "this script does not apply to host $host; set HERD_HOST to one of ${hosts[*]}"
  read_own_history
  load_definition
  load_volumes

  find_secret_variables variables
  read_kept_volumes kept_volumes
  words=("--name=$service" "${plain_flags[@]}" "${variables[@]/#/--env=}")
  anonymous_mount_flags kept_volumes words
  guard_flags words
  identity_flags words own
  print_omissions "${variables[@]}"
  print_words 'docker run --detach' $' \\\n  ' "${words[@]}" "$(print_image_to_run)" "${args[@]}"

  [[ -z $is_isolated ]] || return 0
  alias_flags aliases "${flags[@]}"
  for network in "${joined_networks[@]:1}"; do
    print_words 'docker network connect' ' ' "${aliases[@]}" "$network" "$service"
  done
}

# Prints the ID of the image if this machine has the recorded build without its tag, and otherwise the reference.
print_image_to_run() {
  local id tagged_id
  # The subshells keep a user without access to Docker from ending the script.
  if [[ -n $recorded_id ]] && id=$(find_local_image "$image" "$recorded_id" "$recorded_digest" && echo "$REPLY"); then
    tagged_id=$(image_id_of "$image" && echo "$REPLY") || true
    [[ $tagged_id == "$id" ]] || { echo "$id" && return; }
  fi 2>/dev/null
  echo "$image"
}

# find_secret_variables ARRAY_NAME: appends the names of the variables that are or contain secrets.
find_secret_variables() {
  local -n variable_names=$1
  local entry
  for entry in "${secret_env[@]}" "${assembled_env[@]}"; do
    if [[ $entry != =* ]]; then
      variable_names+=("${entry%%=*}")
    fi
  done
}

# read_kept_volumes ARRAY_NAME: fills an associative array with the anonymous volumes that the service keeps, by target.
read_kept_volumes() {
  local -n kept_at=$1
  local -A recorded=()
  local target
  read_anonymous_record recorded
  for target in "${!recorded[@]}"; do
    if ! is_mount_point "$target"; then
      kept_at["$target"]=${recorded[$target]}
    fi
  done
}

# print_omissions SECRET_VARIABLE...: prints comments about what the command lacks.
print_omissions() {
  if (($# > 0)); then
    print_line "# Docker takes these secrets from your environment: $*"
  fi
  if ((${#assembled_args[@]} > 0)); then
    # shellcheck disable=SC2016 # the `$` is literal
    print_line '# Replace each ${secret:NAME} in the arguments with that secret.'
  fi
  if [[ -n $health_command ]]; then
    print_line "# The Docker client cannot set this health check, which runs without a shell: $health_command"
  fi
}

# print_words COMMAND SEPARATOR WORD...: prints a command, with each word quoted if it needs that.
print_words() {
  local text=$1 separator=$2 word
  for word in "${@:3}"; do
    if [[ $word == *[![:print:]]* ]]; then
      printf -v word %q "$word"
    elif [[ ! $word =~ ^[A-Za-z0-9_@%+=:,./-]+$ ]]; then
      word=${word@Q}
    fi
    text+=$separator$word
  done
  printf '%s\n' "$text"
}

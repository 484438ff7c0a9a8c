# shellcheck shell=bash
# --- Secrets ---
#
# A secret is a file on this host, or it is delivered: the caller provides it as $HERD_SECRETS/NAME. Without that
# variable, as at boot, the copy that an earlier run installed is used. inputs.sh installs the copies.

declare -A secret_values=() # values of the environment variables that hold secrets, by variable name
full_args=()                # `args`, with the secrets in them

# secret_source NAME HOST_FILE: sets `source` to the file to read. HOST_FILE is empty for a delivered secret.
secret_source() {
  if [[ -n $2 ]]; then
    source=$2
  elif [[ -n ${HERD_SECRETS-} ]]; then
    source=$HERD_SECRETS/$1
  else
    source=$state_root/secrets/$service/$1
    [[ -e $source ]] || source=$state_root/env-secrets/$service/$1
  fi
}

# Prints the secrets in the format of each_input.
each_secret() {
  local -A listed=()
  local i name source
  for i in "${!secret_names[@]}"; do
    secret_source "${secret_names[i]}" "${secret_files[i]}"
    printf '%s\0' secrets "${secret_names[i]}" "$source"
  done
  for i in "${!secret_env[@]}"; do
    name=${secret_env[i]#*=}
    [[ -z ${listed[$name]-} ]] || continue
    listed[$name]=yes
    secret_source "$name" "${secret_env_files[i]}"
    printf '%s\0' env-secrets "$name" "$source"
  done
}

is_delivered() { # KIND NAME
  local i
  [[ $1 != config ]] || return 1
  for i in "${!secret_names[@]}"; do
    [[ ${secret_names[i]} != "$2" || -n ${secret_files[i]} ]] || return 0
  done
  for i in "${!secret_env[@]}"; do
    [[ ${secret_env[i]#*=} != "$2" || -n ${secret_env_files[i]} ]] || return 0
  done
  return 1
}

report_undelivered() { # NAME
  [[ -z ${HERD_SECRETS-} ]] || die "$could_not_run" "secret $1 is missing: cannot read $HERD_SECRETS/$1"
  die "$could_not_run" "secret $1 has not been delivered to this host; run \`herdc deploy\`, or set HERD_SECRETS to a directory that contains the file $1"
}

# Copies a container's output for display: replaces each line of a secret with [secret], and escapes non-printable
# characters. Lines of fewer than four bytes, such as the braces of JSON, would match too much.
hide_secrets() {
  local kind name source line part
  local -a parts=()
  while read_input; do
    for source in "$source" "$(input_dir "$kind")"{,.prev}/"$name"; do
      [[ ! -f $source || ! -r $source ]] || mapfile -t -O "${#parts[@]}" parts <"$source"
    done
  done < <(each_secret)
  if ((${#assembled_env[@]} + ${#assembled_args[@]} + ${#assembled_files[@]} > 0)); then
    for part in "${parts[@]}"; do for kind in url json; do escape_secret "$kind" "$part" && parts+=("$escaped"); done; done
  fi
  while IFS= read -r line || [[ -n $line ]]; do
    for part in "${parts[@]}"; do
      ((${#part} < 4)) || line=${line//"$part"/[secret]}
    done
    printf '%s\n' "$line"
  done | cat -v
}

# --- The owner of delivered files ---

# Prints the UID that the container starts with: that of the service's `user`, else of the image's, else 0.
container_uid() {
  local user
  user=$(flag_value user)
  [[ -n $user ]] || user=$(docker image inspect --format '{{with .Config}}{{.User}}{{end}}' "$image") || return
  user=${user%%:*}
  case $user in
    '' | root) echo 0 ;;
    *[!0-9]*) uid_in_image "$user" ;;
    *) echo "$((10#$user))" ;;
  esac
}

# Looks up a user in the image's /etc/passwd, through a container that is never started.
uid_in_image() { # NAME
  local reader=$service.herd-passwd file name uid match=''
  file=$(mktemp) || return
  docker rm --volumes "$reader" >/dev/null 2>&1 || true # left by an interrupted run
  if docker_quiet create --pull=never --name="$reader" --network=none --entrypoint=/none "$image"; then
    docker_quiet cp --follow-link "$reader:/etc/passwd" "$file" || true
    docker_quiet rm --volumes "$reader" || true
  fi
  while IFS=: read -r name _ uid _ || [[ -n $name ]]; do
    [[ $name != "$1" || ! $uid =~ ^[0-9]+$ ]] || match=${match:-$uid}
  done <"$file"
  rm -f -- "$file"
  [[ -n $match ]] || die "$could_not_run" "user $1 is not in /etc/passwd of image $image; nothing was changed"
  echo "$match"
}

# --- Environment variables ---

# Sets `secret_values` and `full_args`. A secret loses one trailing newline. Exits if Docker cannot pass a value unchanged.
read_secret_values() {
  local i variable name source value
  secret_values=()
  read_templates
  for i in "${!secret_env[@]}"; do
    variable=${secret_env[i]%%=*} name=${secret_env[i]#*=}
    secret_source "$name" "${secret_env_files[i]}"
    [[ -n $variable && -f $source ]] || continue # it is missing only with --status
    if IFS= read -r -d '' value <"$source"; then
      reject_value "it contains a NUL byte"
    fi
    set_secret_value "${value%$'\n'}"
  done
}

# set_secret_value VALUE: sets `variable` to the secret `name`.
set_secret_value() {
  # Docker's API is JSON. The client would replace invalid bytes, or print them in its error.
  printf %s "$1" | iconv -f UTF-8 -t UTF-32 >/dev/null 2>&1 || reject_value "it is not valid UTF-8"
  if ! fits_env_file "$1" && is_client_variable "$variable"; then
    reject_value "it is not a single line, and the variable would affect the Docker client"
  fi
  secret_values[$variable]=$1
}

reject_value() { # REASON
  die "$could_not_run" "secret $name cannot be the value of $variable: $1; list it in \`secrets\` and read it as a file"
}

# The Docker client reads an environment file line by line, with a buffer of 64 KiB.
fits_env_file() { [[ $1 != *[$'\r\n']* ]] && ((${#1} < 60000)); }

is_client_variable() {
  case ${1^^} in
    PATH | HOME | TMPDIR | LANG | LC_* | LD_* | XDG_* | DOCKER_* | SSL_CERT_* | *_PROXY | GODEBUG) return 0 ;;
    *) return 1 ;;
  esac
}

# Runs `docker create` with the secret variables, which must not appear in its arguments. They are passed in an
# environment file on a pipe. That format has no escapes, so a value with several lines goes through the client's own
# environment instead.
create_with_secrets() (
  if ((${#secret_values[@]} == 0)); then
    docker_quiet create "$@"
    exit
  fi
  lines=() exported=()
  for variable in "${!secret_values[@]}"; do
    if fits_env_file "${secret_values[$variable]}"; then
      lines+=("$variable=${secret_values[$variable]}")
    else
      lines+=("$variable") exported+=("$variable=${secret_values[$variable]}")
    fi
  done
  exec 3< <(printf '%s\n' "${lines[@]}")
  ((${#exported[@]} == 0)) || export "${exported[@]}" || exit
  docker_quiet create --env-file=/dev/fd/3 "$@"
)

# Tests whether the container has the current value of each secret variable. The values are compared directly, so that
# no label needs a hash of them.
has_secret_values() {
  local -A live=()
  local entry variable
  ((${#assembled_args[@]} == 0)) || cmp --silent <(printf '%s\0' "${full_args[@]}" && echo) \
    <(docker container inspect --format '{{range .Config.Cmd}}{{.}}{{"\x00"}}{{end}}' "${id_of[$service]}") || return 1
  ((${#secret_values[@]} > 0)) || return 0
  while IFS= read -r -d '' entry; do
    [[ $entry != ?*=* ]] || live[${entry%%=*}]=$entry
  done < <(docker container inspect --format '{{range .Config.Env}}{{.}}{{"\x00"}}{{end}}' "${id_of[$service]}")
  for variable in "${!secret_values[@]}"; do
    [[ ${live[$variable]-} == "$variable=${secret_values[$variable]}" ]] || return 1
  done
}

# --- Templates ---

find_part() { # NAME
  local i source
  for i in "${!secret_env[@]}"; do [[ ${secret_env[i]} != "=$1" ]] || secret_source "$1" "${secret_env_files[i]}"; done
  secret_file=$source
}

# fill TEMPLATE SUBJECT: sets `assembled`. A status tolerates a secret that has not been delivered.
fill() {
  assemble "$1" find_part || [[ $mode != up && $mode != plan ]] || die "$could_not_run" "a secret in $2 contains a NUL byte"
}

read_templates() {
  local i flag variable name='in a string'
  for i in "${assembled_args[@]}"; do fill "${args[i]}" 'an argument' && full_args[i]=$assembled; done
  for variable in "${assembled_env[@]}"; do
    for flag in "${flags[@]}"; do
      [[ $flag != "--env=$variable="* ]] || { fill "${flag#*=*=}" "$variable" && set_secret_value "$assembled"; }
    done
  done
}

# Prints the flags, each followed by NUL, except the variables that `create_with_secrets` passes.
plain_flags() {
  local flag variable
  for flag in "${flags[@]}"; do
    for variable in "${assembled_env[@]}"; do [[ $flag != "--env=$variable="* ]] || continue 2; done
    printf '%s\0' "$flag"
  done
}

is_template() { # KIND NAME
  local name
  for name in "${assembled_files[@]}"; do [[ $1/$2 != "config/$name" ]] || return 0; done
  return 1
}

print_assembled() { # FILE
  local text
  IFS= read -r -d '' text <"$1" || true
  fill "$text" "${1##*/}"
  printf %s "$assembled"
}

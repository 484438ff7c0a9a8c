# shellcheck shell=bash
# The values of the service's secrets.
#
# A secret is a file on this host, or it is delivered: the caller provides it as $HERD_SECRETS/NAME. Without that
# variable, as at boot, the copy that an earlier run installed is used. copies.sh installs those.
import common/lists common/messages common/paths common/templates docker/client docker/containers
import service/container/definition service/container/settings

# The results of read_secret_values.
declare -gA secret_values=() # the variables that are or contain secrets
full_args=()                 # `args`, with the secrets in them

# secret_source NAME HOST_FILE: returns the file to read in REPLY. HOST_FILE is empty for a delivered secret.
secret_source() {
  local name=$1 host_file=$2
  if [[ -n $host_file ]]; then
    REPLY=$host_file
  elif [[ -n ${HERD_SECRETS-} ]]; then
    REPLY=$HERD_SECRETS/$name
  elif [[ -e ${path_of['env-secrets']/<service>/$service}/$name ]]; then
    # This comes first, because a `mount_as` may have the same name.
    REPLY=${path_of['env-secrets']/<service>/$service}/$name
  else
    REPLY=${path_of[secrets]/<service>/$service}/$name
  fi
}

# for_each_secret FUNCTION: calls FUNCTION KIND NAME HOST_FILE once for each secret. KIND is `secrets` for a mounted
# one, and `env-secrets` for one in a variable or a template.
for_each_secret() {
  local callback=$1 i name
  local -a seen=()
  for i in "${!secret_names[@]}"; do
    "$callback" secrets "${secret_names[i]}" "${secret_files[i]}"
  done
  for i in "${!secret_env[@]}"; do
    name=${secret_env[i]#*=}
    if ! is_listed "$name" "${seen[@]}"; then
      seen+=("$name")
      "$callback" env-secrets "$name" "${secret_env_files[i]}"
    fi
  done
}

# --- Variables and arguments ---

# read_secret_values strict|lenient: sets `secret_values` and `full_args`. Exits if Docker cannot pass a value
# unchanged. With `lenient`, a secret that has not been delivered is left out.
read_secret_values() {
  local strictness=$1 i flag variable name
  secret_values=() full_args=("${args[@]}")
  for i in "${assembled_args[@]}"; do
    fill_secrets "${args[i]}" 'an argument' "$strictness"
    full_args[i]=$REPLY
  done
  for flag in "${flags[@]}"; do
    variable=${flag#--env=}
    variable=${variable%%=*}
    if [[ $flag == --env=* ]] && is_listed "$variable" "${assembled_env[@]}"; then
      fill_secrets "${flag#*=*=}" "$variable" "$strictness"
      set_secret_value "$variable" 'in a string' "$REPLY"
    fi
  done

  for i in "${!secret_env[@]}"; do
    variable=${secret_env[i]%%=*} name=${secret_env[i]#*=}
    secret_source "$name" "${secret_env_files[i]}"
    [[ -n $variable && -f $REPLY ]] || continue
    read_secret "$REPLY" || die_of_secret_value "$variable" "$name" "it contains a NUL byte"
    set_secret_value "$variable" "$name" "$REPLY"
  done
}

# Empties `secret_values` and `full_args` for a user who cannot read the secrets, so that they are not compared.
ignore_secret_values() {
  secret_values=()
  full_args=()
}

# set_secret_value VARIABLE SECRET VALUE
set_secret_value() {
  local variable=$1 name=$2 value=$3
  # Docker's API is JSON. The client would replace invalid bytes, or print them in its error.
  if [[ $value == *[![:print:][:space:]]* ]] && ! printf %s "$value" | iconv -f UTF-8 -t UTF-32 &>/dev/null; then
    die_of_secret_value "$variable" "$name" "it is not valid UTF-8"
  fi
  if ! fits_env_file "$value" && is_client_variable "$variable"; then
    die_of_secret_value "$variable" "$name" "it is not a single line, and the variable would affect the Docker client"
  fi
  if ! fits_env_file "$value" && [[ ! $variable =~ ^[A-Za-z_][A-Za-z0-9_]*$ ]]; then
    die_of_secret_value "$variable" "$name" "it is not a single line, and a shell cannot export that name"
  fi
  secret_values[$variable]=$value
}

# die_of_secret_value VARIABLE SECRET REASON
die_of_secret_value() {
  die "$could_not_run" "secret $2 cannot be the value of $1: $3; list it in \`secrets\` and read it as a file"
}

# fits_env_file VALUE: the Docker client reads an environment file line by line, with a buffer of 64 KiB.
fits_env_file() { [[ $1 != *[$'\r\n']* ]] && ((${#1} < 60000)); }

# is_client_variable NAME: tests whether a variable changes the behavior of the Docker client.
is_client_variable() {
  case ${1^^} in
    PATH | HOME | TMPDIR | LANG | LC_* | LD_* | XDG_* | DOCKER_* | SSL_CERT_* | *_PROXY | GODEBUG) return 0 ;;
    *) return 1 ;;
  esac
}

# create_with_secrets ARG...: runs `docker create` with the secret variables, and prints the container's ID. They must
# not appear in its arguments, so they are passed in an environment file on a pipe. That format has no escapes, so a
# value with several lines goes through the client's own environment instead.
create_with_secrets() (
  local variable errors status=0
  local -a lines=() exported=()
  for variable in "${!secret_values[@]}"; do
    if fits_env_file "${secret_values[$variable]}"; then
      lines+=("$variable=${secret_values[$variable]}")
    else
      lines+=("$variable")
      exported+=("$variable=${secret_values[$variable]}")
    fi
  done
  if ((${#lines[@]} > 0)); then
    exec 3< <(printf '%s\n' "${lines[@]}")
    set -- --env-file=/dev/fd/3 "$@"
  fi
  exec 4>&1
  errors=$(
    if ((${#exported[@]} > 0)); then
      export "${exported[@]}" || exit
    fi
    exec docker create "$@" 2>&1 >&4
  ) || status=$?
  log_docker_errors "$errors"
  return "$status"
)

# has_secret_values ID: tests whether an inspected container has the present value of each secret in a variable or an
# argument. The values are compared directly, so that no label needs a hash of them.
has_secret_values() {
  local id=$1 variable
  local -a present_args
  if ((${#assembled_args[@]} > 0 && ${#full_args[@]} > 0)); then
    container_arguments "$id" present_args
    [[ ${present_args[*]@Q} == "${full_args[*]@Q}" ]] || return 1
  fi
  for variable in "${!secret_values[@]}"; do
    [[ -n ${container[$id.env.$variable]+set} ]] || return 1
    [[ ${container[$id.env.$variable]} == "${secret_values[$variable]}" ]] || return 1
  done
}

# --- Templates ---

# source_of_part NAME: returns in REPLY the file of a secret that occurs in a template.
source_of_part() {
  local i
  REPLY=''
  for i in "${!secret_env[@]}"; do
    if [[ ${secret_env[i]} == "=$1" ]]; then
      secret_source "$1" "${secret_env_files[i]}"
    fi
  done
}

# fill_secrets TEMPLATE SUBJECT strict|lenient: returns the completed string in REPLY. If a secret is unusable, `strict`
# exits, and `lenient` returns the template, which then counts as a change.
fill_secrets() {
  local template=$1 subject=$2 strictness=$3
  if ! fill_template "$template" source_of_part; then
    [[ $strictness == lenient ]] || die "$could_not_run" "a secret in $subject contains a NUL byte"
    REPLY=$template
  fi
}

# print_filled_file FILE strict|lenient: prints a configuration file with its secrets.
print_filled_file() {
  local file=$1 text
  IFS= read -r -d '' text <"$file" || true
  fill_secrets "$text" "${file##*/}" "$2"
  printf %s "$REPLY"
}

# --- Hiding secrets ---

# Copies a container's output for display: replaces each line of a secret with [secret], and escapes non-printable
# characters. Lines of fewer than four bytes, such as the braces of JSON, would match too much.
hide_secrets() {
  local line part format
  local -a parts
  mapfile -t parts < <(for_each_secret print_secret_versions)
  if ((${#assembled_env[@]} + ${#assembled_args[@]} + ${#assembled_files[@]} > 0)); then
    for part in "${parts[@]}"; do
      for format in url json; do
        escape_secret "$format" "$part"
        parts+=("$REPLY")
      done
    done
  fi
  sort_longest_first parts # one may contain another

  while IFS= read -r line || [[ -n $line ]]; do
    for part in "${parts[@]}"; do
      ((${#part} >= 4)) || continue
      line=${line//"$part"/[secret]}
    done
    printf '%s\n' "$line"
  done | cat -v
}

# print_secret_versions KIND NAME HOST_FILE: prints the new, the installed and the previous value of a secret.
print_secret_versions() {
  local kind=$1 name=$2 file
  secret_source "$name" "$3"
  for file in "$REPLY" "${path_of[$kind]/<service>/$service}"{,.prev}/"$name"; do
    if [[ -f $file && -r $file ]]; then
      cat -- "$file" && echo
    fi
  done
}

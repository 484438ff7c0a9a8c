# shellcheck shell=bash
# The service's inputs, which are its configuration files and its secrets, and whether they have changed.
#
# Containers mount copies of these files; see copies.sh. state/SERVICE has a salted digest of each file that the service
# has loaded.
import common/files common/lists common/messages common/paths common/this_host host/volume_files
import service/container/changes service/container/containers service/container/phase service/container/settings
import service/inputs/damage service/inputs/secrets

# The kinds of inputs, each of which has its own directory of copies. `env-secrets` is not mounted.
readonly all_kinds=(config secrets env-secrets)

# The results of find_inputs, with one element for each input. A name with a final slash is a directory of files that
# are not executable. It is handled as a unit, because a process for each of thousands of files would take minutes.
input_kinds=()
input_names=()
input_sources=()
input_is_delivered=()
input_access=() # OWNER/MODE of a mounted secret that sets at least one of them

# The contents for state/SERVICE: "salt SALT", and then "KIND NAME DIGEST" for each input. The line of one of the
# `startup_secrets` ends with " startup", so that its removal is recognized too. DIGEST is that of the contents, a
# comma, and what decides the mode of the copy.
desired_inputs=''

needs_restart='' # a result of find_input_changes: whether a reload would leave the process with an old secret

has_inputs() { ((${#config_files[@]} + ${#secret_names[@]} + ${#secret_env[@]} > 0)); }

# is_template INDEX: tests whether an input is a configuration file that contains secrets.
is_template() { [[ ${input_kinds[$1]} == config ]] && is_listed "${input_names[$1]}" "${assembled_files[@]}"; }

# is_startup_secret INDEX
is_startup_secret() {
  local name
  [[ ${input_kinds[$1]} == secrets ]] || return 1
  for name in "${startup_secrets[@]}"; do
    ! is_listed "${input_names[$1]}" "$name" "${secret_setting[$name.mount_as]-}" || return 0
  done
  return 1
}

# add_input KIND NAME SOURCE [IS_DELIVERED [ACCESS]]
add_input() {
  input_kinds+=("$1")
  input_names+=("$2")
  input_sources+=("$3")
  input_is_delivered+=("${4-}")
  input_access+=("${5-}")
}

# add_secret_input KIND NAME HOST_FILE: a secret with `mount_as` has two copies, so that each path that is derived from
# its name stays valid.
add_secret_input() {
  local kind=$1 name=$2 host_file=$3 is_delivered=yes access='' source file_name
  local -a file_names=("$name")
  secret_source "$name" "$host_file"
  source=$REPLY
  if [[ -n $host_file ]]; then
    is_delivered=''
    require_no_escape "$host_file"
  fi
  if [[ $kind == secrets ]]; then
    file_names+=(${secret_setting[$name.mount_as]:+"${secret_setting[$name.mount_as]}"})
    if [[ -n ${secret_setting[$name.owner]-}${secret_setting[$name.mode]-} ]]; then
      access=${secret_setting[$name.owner]-}/${secret_setting[$name.mode]-}
    fi
  fi

  for file_name in "${file_names[@]}"; do
    add_input "$kind" "$file_name" "$source" "$is_delivered" "$access"
  done
}

list_inputs() {
  local path name
  input_kinds=() input_names=() input_sources=() input_is_delivered=() input_access=()
  for path in "${config_files[@]}"; do
    case $path in
      core/*) name=${path#core/*/} ;;
      *) name=${path#*/} ;;
    esac
    add_input config "${name#'{host}/'}" "$generated_directory/${path/'{host}'/$host}"
  done
  for_each_secret add_secret_input
}

# is_present SOURCE
is_present() { [[ -f $1 || ($1 == */ && -d $1) ]]; }

# find_inputs strict|lenient: sets the variables above and reads the secrets, before anything is stopped. `strict` exits
# if a file cannot be read. `lenient` is for a status, and then leaves `desired_inputs` empty, which hides any change.
find_inputs() {
  local strictness=$1 i
  desired_inputs=''
  list_inputs
  for i in "${!input_sources[@]}"; do
    if is_present "${input_sources[i]}" && [[ -r ${input_sources[i]} ]]; then
      continue
    elif [[ $strictness == strict ]]; then
      die_without_input "$i"
    elif [[ $EUID != 0 || -z ${input_is_delivered[i]} ]]; then
      # A secret that was never delivered counts as a change, but only root can tell that it is missing.
      ignore_secret_values
      return 0
    fi
  done

  read_secret_values "$strictness"
  if has_inputs; then
    desired_inputs=$(describe_inputs)
  fi
}

# die_without_input INDEX
die_without_input() {
  local kind=${input_kinds[$1]} name=${input_names[$1]} source=${input_sources[$1]}
  if [[ -z ${input_is_delivered[$1]} ]]; then
    die "$could_not_run" "file $source for ${kind%s} $name is missing or unreadable"
  elif [[ -n ${HERD_SECRETS-} ]]; then
    die "$could_not_run" "secret $name is missing: cannot read $source"
  fi
  local alternative=", or set HERD_SECRETS to a directory that contains the file $name"
  die "$could_not_run" "secret $name has not been delivered to this host;" \
    "run \`herdc deploy\`$(advice "$alternative" '')"
}

# --- Digests ---

# Prints the contents for state/SERVICE. The salt prevents precomputed attacks on short secrets.
describe_inputs() {
  local word='' salt='' i digest file
  for file in "${path_of[state]/<service>/$service}"{,.staged}; do
    if [[ -r $file && -z $salt ]]; then
      read -r word salt <"$file" || true
    fi
  done
  if [[ $word != salt || ! $salt =~ ^[0-9a-f]{32}$ ]]; then
    salt=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
  fi

  echo "salt $salt"
  for i in "${!input_sources[@]}"; do
    digest=$(print_salted_input "$i" "$salt" | sha256sum)
    printf %s "${input_kinds[i]} ${input_names[i]} ${digest%% *},"
    print_input_mode "$i"
    if is_startup_secret "$i"; then
      printf ' startup'
    fi
    echo
  done
}

# print_salted_input INDEX SALT: prints what is hashed for an input.
print_salted_input() {
  local source=${input_sources[$1]} salt=$2
  if ! is_present "$source"; then
    printf missing
    return 0
  fi

  printf %s "$salt"
  if [[ $source == */ ]]; then
    (cd -- "$source" && find . -type f -print0 | sort -z | xargs -0r sha256sum)
  else
    cat -- "$source"
  fi
}

# print_input_mode INDEX: prints what decides the mode of an input's copy.
print_input_mode() {
  local kind=${input_kinds[$1]} source=${input_sources[$1]}
  if [[ $kind == secrets && -n ${input_is_delivered[$1]} ]]; then
    printf delivered
  elif [[ $kind == config && $source != */ && -x $source ]]; then
    printf executable
  fi
  printf %s "${input_access[$1]}"
}

# Returns in REPLY a source that is a damaged copy. Fails if there is none.
find_damaged_copy() {
  local i digest
  local -a lines
  [[ -n $desired_inputs ]] || return 1
  mapfile -t -s 1 lines <<<"$desired_inputs" # without the salt
  for i in "${!input_sources[@]}"; do
    read -r _ _ digest _ <<<"${lines[i]}"
    if is_damaged_copy "${input_sources[i]}" "$digest"; then
      REPLY=${input_sources[i]}
      return 0
    fi
  done
  return 1
}

# Records that the service has loaded the desired inputs.
record_inputs() {
  has_inputs || return 0
  make_state_directory state && write_durably "${path_of[state]/<service>/$service}" 0600 "$desired_inputs"
}

# --- Comparing ---

# Adds the differences from the inputs that the service last loaded to `changes`, and sets `needs_restart`. Fails if
# there are none.
find_input_changes() {
  local -A loaded=() desired=() startup_mark=()
  local kind name digest mark key count=${#changes[@]}
  needs_restart=''
  [[ -n $desired_inputs ]] || return 1
  if find_damaged_copy; then
    add_change "$REPLY is damaged"
    return 0
  fi
  if [[ -r ${path_of[state]/<service>/$service} ]]; then
    while read -r kind name digest mark; do
      [[ $kind != salt ]] || continue
      key="${kind%s} $name"
      loaded[$key]=$digest
      startup_mark[$key]=$mark
    done <"${path_of[state]/<service>/$service}"
  fi

  while read -r kind name digest mark; do
    [[ $kind != salt ]] || continue
    key="${kind%s} $name"
    desired[$key]=$digest
    if [[ -z ${loaded[$key]+known} ]]; then
      add_input_change "$key" new "$mark"
    elif [[ ${loaded[$key]} != "$digest" ]]; then
      add_input_change "$key" changed "$mark"
    fi
  done <<<"$desired_inputs"
  for key in "${!loaded[@]}"; do
    if [[ -z ${desired[$key]+known} ]]; then
      add_input_change "$key" gone "${startup_mark[$key]}"
    fi
  done

  if ((${#changes[@]} == count)) && { any_copy_differs true || copies_are_unverified; }; then
    add_change "a previous run was interrupted, or the copies in $state_root were modified"
  fi
  if any_copy_differs is_startup_secret; then # an interrupted run may have started the process with that copy
    needs_restart=yes
  fi
  ((${#changes[@]} > count))
}

# add_input_change 'KIND NAME' HOW MARK: MARK is `startup` or empty.
add_input_change() {
  add_change "$1: $2"
  if [[ ${1%% *} == ?(env-)secret ]]; then
    add_changed_secret "${1#* }"
  fi
  if [[ -n $3 ]]; then
    needs_restart=yes
  fi
}

# any_copy_differs FILTER...: tests whether an installed copy differs from its source, among the inputs for which
# `FILTER... INDEX` succeeds.
any_copy_differs() {
  local i source copy
  for i in "${!input_sources[@]}"; do
    "$@" "$i" || continue
    source=${input_sources[i]}
    copy=${path_of[${input_kinds[i]}]/<service>/$service}/${input_names[i]}
    if [[ $source == */ ]]; then
      diff --recursive --brief -- "$source" "$copy" &>/dev/null || return 0
    elif is_template "$i"; then
      print_filled_file "$source" lenient | cmp --silent - "$copy" || return 0
    else
      cmp --silent -- "$source" "$copy" || return 0
    fi
  done
  return 1
}

# Tests for copies from an interrupted run. A replacement, an adoption or a trial that is resumed verifies them itself.
copies_are_unverified() { ! exists "$service.prev" && ! has_disturbed_service && has_previous_copies; }

has_previous_copies() {
  local kind
  for kind in "${all_kinds[@]}"; do
    [[ ! -d ${path_of[$kind]/<service>/$service}.prev ]] || return 0
  done
  return 1
}

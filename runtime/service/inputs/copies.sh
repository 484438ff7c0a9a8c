# shellcheck shell=bash
# The copies of the inputs that containers mount, in /var/lib/herd/KIND/SERVICE.
#
# The originals cannot be mounted: the generated directory is replaced as a whole, and a bind-mounted file keeps its old
# contents after a rename. New copies are first staged in SERVICE.next and validated. They are installed together with a
# reload or a restart, and the previous ones stay in SERVICE.prev until the service is healthy.
import common/flush common/messages common/paths docker/answers service/container/definition service/container/image
import service/container/settings service/inputs/damage service/inputs/inputs service/inputs/secrets
import service/network/isolation

# Prints the kinds that the service uses. `secrets` exists even if empty, so adding the first one needs only a reload.
used_kinds() {
  if ((${#config_files[@]} > 0)); then
    echo config
  fi
  if ((${#config_files[@]} + ${#secret_names[@]} > 0)); then
    echo secrets
  fi
  if ((${#secret_env[@]} > 0)); then
    echo env-secrets
  fi
}

# remove_copies SUFFIX: deletes the copies of all kinds with a suffix such as .next.
remove_copies() {
  local kind
  local -a directories=()
  for kind in "${all_kinds[@]}"; do
    if [[ -e ${path_of[$kind]/<service>/$service}$1 ]]; then
      directories+=("${path_of[$kind]/<service>/${service:?}}$1")
    fi
  done
  if ((${#directories[@]} > 0)); then
    rm -rf -- "${directories[@]}"
  fi
}

# --- Staging ---

# Writes the new copies to SERVICE.next, and exits if they are invalid.
stage_inputs() {
  local kind i uid=''
  has_inputs || return 0
  for kind in $(used_kinds); do
    rm -rf -- "${path_of[$kind]/<service>/$service}.next"
    make_state_directory "$kind"
    install -d -m 0755 -- "${path_of[$kind]/<service>/$service}"{,.next} # any user in the container can list it
  done

  for i in "${!input_sources[@]}"; do
    if is_private_input "$i" && [[ -z $uid ]]; then
      uid=$(container_uid) || exit "$could_not_run"
    fi
    stage_input "$i" "$uid"
  done
  stage_mount_points
  validate_inputs
  reserve_mounts
  flush_staged_inputs
}

# Writes the staged files and their digests to the disk. They are installed as hard links, so a power failure cannot
# leave an installed copy empty.
flush_staged_inputs() {
  local kind
  local -a paths=()
  for kind in $(used_kinds); do
    paths+=("${path_of[$kind]/<service>/$service}.next")
  done
  record_staged_digests "$desired_inputs" || die "$failed" "cannot write to ${path_of[state]%/*}"
  staged_digests_file
  flush_trees "${paths[@]}" "$REPLY"
}

# is_private_input INDEX: tests whether only the container's user may read an input. A secret from a file of the host
# stays readable by every user in the container, for images that drop privileges before they read it, unless it has an
# `owner` or a `mode`.
is_private_input() {
  is_template "$1" || { [[ ${input_kinds[$1]} == secrets ]] && [[ -n ${input_is_delivered[$1]}${input_access[$1]} ]]; }
}

# stage_input INDEX UID: UID is that of the container's user.
stage_input() {
  local index=$1 uid=$2 kind=${input_kinds[$1]} source=${input_sources[$1]} owner mode
  local copy=${path_of[$kind]/<service>/$service}.next/${input_names[index]}
  if [[ $kind == env-secrets ]]; then
    install -m 0400 -- "$source" "$copy"
  elif is_template "$index"; then
    install -D -m 0600 -- /dev/null "$copy"
    print_filled_file "$source" strict >"$copy"
    chmod 0400 -- "$copy"
    chown -- "+$uid" "$copy"
  elif is_private_input "$index"; then
    IFS=/ read -r owner mode <<<"${input_access[index]}"
    install -D -m "${mode:-0400}" -- "$source" "$copy"
    chown -- "+${owner:-$uid}" "$copy"
  elif [[ $source == */ ]]; then
    install -d -m 0755 -- "$copy"
    (umask 022 && cp -r --no-preserve=mode -- "${source}." "$copy")
  elif [[ $kind == config && -x $source ]]; then
    install -D -m 0555 -- "$source" "$copy"
  else
    install -D -m 0444 -- "$source" "$copy"
  fi
}

# Creates the mount points of the volumes inside a configuration directory, which is read-only for Docker.
stage_mount_points() {
  local flag
  ((${#config_files[@]} > 0)) || return 0
  for flag in "${flags[@]}"; do
    if [[ $flag =~ ^--mount=.*source=([^,]*),target=([^,]*) ]]; then
      stage_mount_point "${BASH_REMATCH[2]}" "${BASH_REMATCH[1]}"
    elif [[ $flag =~ ^--tmpfs=([^:]*) ]]; then
      stage_mount_point "${BASH_REMATCH[1]}" ''
    fi
  done
}

# stage_mount_point TARGET SOURCE
stage_mount_point() {
  local target=$1 source=$2 mount
  local point=${path_of[config]/<service>/$service}.next${target#"$config_directory"}
  for mount in "${config_mounts[@]}"; do
    [[ $target == "$config_directory$mount"/* && ! -e $point ]] || continue
    if [[ -f $source ]]; then
      install -D -m 0444 -- /dev/null "$point"
    else
      install -d -m 0755 -- "$point"
    fi
  done
}

# Creates empty sources for new mounts. Docker requires them when it creates a container, which happens before the
# files are installed.
reserve_mounts() {
  local mount copies=${path_of[config]/<service>/$service}
  ((${#config_files[@]} > 0)) || return 0
  for mount in "${config_mounts[@]}"; do
    if [[ -e $copies$mount ]]; then
      continue
    elif [[ -d $copies.next$mount ]]; then
      install -d -m 0755 -- "$copies$mount"
    else
      install -D -m 0444 -- /dev/null "$copies$mount"
    fi
  done
}

# Runs the validation command on the staged files, in a temporary container of the service's image.
validate_inputs() {
  local output mount staged=${path_of[config]/<service>/$service}.next
  local -a words=(--rm --pull=never "--network=${joined_networks[0]:-none}" --security-opt=no-new-privileges)
  ((${#config_validate[@]} > 0)) || return 0
  words+=("${host_entries[@]/#/--add-host=}") # programs such as nginx resolve names while validating
  helper_flags words
  words+=(${flag_value[user]:+"--user=${flag_value[user]}"})
  for mount in "${config_mounts[@]}"; do
    words+=("--mount=type=bind,source=$staged$mount,target=$config_directory$mount,readonly")
  done
  words+=("--mount=type=bind,source=${path_of[secrets]/<service>/$service}.next,target=/run/secrets,readonly")
  words+=("--entrypoint=${config_validate[0]}" "$image_to_run" "${config_validate[@]:1}")

  if ! output=$(container_message "$command_seconds" run "${words[@]}"); then
    log_error "the new configuration is invalid:"
    printf '%s\n' "$output" | hide_secrets | tail -n 30 | log_quoted
    remove_copies .next
    die "$failed" "nothing was changed"
  fi
}

# keeps_mounted_files: tests whether the staged files that containers mount equal the installed ones, in their contents,
# types, owners and modes.
keeps_mounted_files() {
  local kind copies listing unpaired
  has_inputs || return 0
  for kind in config secrets; do
    copies=${path_of[$kind]/<service>/$service}
    [[ -d $copies.next ]] || continue
    listing=$(find "$copies" "$copies.next" -printf '%y %U %G %m %P\n') || return 1
    unpaired=$(sort <<<"$listing" | uniq --unique) || return 1
    [[ -z $unpaired ]] && diff --recursive --brief -- "$copies" "$copies.next" &>/dev/null || return 1
  done
}

# Makes install_inputs leave those files alone, which a running container may have open.
unstage_mounted_files() {
  if has_inputs; then
    rm -rf -- "${path_of[config]/<service>/$service}.next" "${path_of[secrets]/<service>/$service}.next"
  fi
}

# --- Installing, committing and restoring ---

# Installs the staged files. A backup from an interrupted run is kept, because it is the last known good version.
install_inputs() {
  local kind copies
  has_inputs || return 0
  for kind in $(used_kinds); do
    copies=${path_of[$kind]/<service>/$service}
    [[ -d $copies.next ]] || continue # see unstage_mounted_files
    if [[ ! -d $copies.prev ]]; then
      rm -rf -- "$copies.aside"
      cp -a -- "$copies" "$copies.aside"
      flush_trees "$copies.aside"
      mv -T -- "$copies.aside" "$copies.prev"
    fi
    sync_files "$copies.next" "$copies"
    rm -rf -- "$copies.next"
  done
}

# Keeps the installed files for good. Deletes the backup, and the copies that the service no longer uses.
commit_inputs() {
  local kind used
  has_inputs || [[ -e ${path_of[state]/<service>/$service} ]] || return 0
  { record_inputs && staged_digests_file && rm -f -- "$REPLY"; } ||
    log_error "cannot write to ${path_of[state]%/*}: the next run will treat these files as changed"
  remove_copies .prev

  used=$(used_kinds)
  for kind in "${all_kinds[@]}"; do
    if [[ $'\n'$used$'\n' != *$'\n'$kind$'\n'* ]]; then
      rm -rf -- "${path_of[$kind]/<service>/${service:?}}"
    fi
  done
  if ! has_inputs; then
    rm -f -- "${path_of[state]/<service>/$service}"
  fi
}

# Brings back the previous files, if new ones have been installed but not committed. If that fails, logs an error and
# keeps the backup, from which the next rollback starts again.
restore_inputs() {
  local kind copies status=0
  has_previous_copies || return 0
  log_error "restoring the previous files"
  remove_copies .next || log_error "cannot remove the staged files of $service"
  for kind in "${all_kinds[@]}"; do
    copies=${path_of[$kind]/<service>/$service}
    [[ -d $copies.prev ]] || continue
    if sync_files "$copies.prev" "$copies"; then
      remove_backup "$copies" || log_error "cannot remove the backup of $copies"
    else
      log_error "cannot restore $copies (see the error above); the previous files are in $copies.prev"
      status=1
    fi
  done
  return "$status"
}

# remove_backup COPIES: renames it first, because a later rollback would take a part of the files for the whole.
remove_backup() { rm -rf -- "$1.aside" && mv -T -- "$1.prev" "$1.aside" && rm -rf -- "$1.aside"; }

# --- Changing a mounted directory ---

# sync_files FROM TO: links each file below FROM into TO, and deletes all other files there. Existing directories are
# kept, because they may be mounted.
sync_files() (
  local from=$1 to=$2 file copy
  shopt -s dotglob nullglob # include dotfiles, and temporary files of an interrupted copy
  for file in "$from"/*; do
    copy=$to/${file##*/}
    if [[ ! -d $file ]]; then
      sync_file "$file" "$copy" || return 1
    elif is_unit "$copy"; then
      sync_unit "$file" "$copy" || return 1
    else
      if [[ ! -d $copy ]]; then
        rm -f -- "$copy" && install -d -m 0755 -- "$copy" || return 1
      fi
      sync_files "$file" "$copy" || return 1
    fi
  done

  for file in "$to"/*; do
    if [[ ! -e $from/${file##*/} ]]; then
      rm -rf -- "$file" || return 1
    fi
  done
)

# is_unit COPY: tests whether `config_files` lists this directory.
is_unit() {
  local entry
  for entry in "${config_files[@]}"; do
    if [[ $entry == */ && $1/ == "${path_of[config]/<service>/$service}/${entry#*/}" ]]; then
      return 0
    fi
  done
  return 1
}

# sync_unit FROM TO: replaces a directory as a whole. sync_files deletes the previous one.
sync_unit() {
  local from=$1 to=$2 temporary=${2%/*}/.${2##*/}
  rm -rf -- "$temporary.herd-new" "$temporary.herd-old" && cp -al -- "$from" "$temporary.herd-new" || return 1
  if [[ -e $to ]]; then
    mv -T -- "$to" "$temporary.herd-old" || return 1
  fi
  mv -T -- "$temporary.herd-new" "$to"
}

# sync_file FROM TO: replaces a file atomically. A file that is mounted by itself is overwritten instead, because the
# running container would keep the old one.
sync_file() {
  local from=$1 to=$2 mount temporary=${2%/*}/.${2##*/}.herd-new
  if [[ -d $to ]]; then
    rm -rf -- "$to" || return 1
  fi
  for mount in "${config_mounts[@]}"; do
    [[ -n $mount && $to == "${path_of[config]/<service>/$service}$mount" && -f $to ]] || continue
    cmp --silent -- "$from" "$to" || cp -- "$from" "$to" || return 1
    chown --reference="$from" -- "$to" && chmod --reference="$from" -- "$to" || return 1
    return 0
  done
  [[ ! $from -ef $to ]] || return 0 # an interrupted run has linked it
  ln -f -- "$from" "$temporary" && mv -T -- "$temporary" "$to"
}

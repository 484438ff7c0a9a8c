# shellcheck shell=bash
# --- Configuration files and secrets ---
#
# Containers mount directories with copies of these files. The originals cannot be mounted: the generated directory is
# replaced as a whole, and a bind-mounted file keeps its old content after a rename. The copies are updated together
# with a reload or restart, and the previous copies are kept until the service is healthy with the new ones.

readonly tree=${BASH_SOURCE[0]%/*}/..
desired_inputs='' # one line per file: kind, name and digest
inputs_installed=''    # set while new copies are installed but not yet known to be good
signalled=''     # set once the reload signal has been sent

# The kinds of copies. `env-secrets` holds the secrets in environment variables, and is not mounted.
readonly all_kinds=(config secrets env-secrets)

has_inputs() { ((${#config_files[@]} + ${#secret_names[@]} + ${#secret_env[@]} > 0)); }

# Prints the kinds of input directories. `secrets` exists even if empty, so adding the first secret needs only a reload.
input_kinds() {
  ((${#config_files[@]} == 0)) || echo config
  ((${#config_files[@]} + ${#secret_names[@]} == 0)) || echo secrets
  ((${#secret_env[@]} == 0)) || echo env-secrets
}

# input_dir KIND: prints the directory of the copies.
input_dir() { printf '%s/%s/%s' "$state_root" "$1" "$service"; }

# Prints KIND, NAME and SOURCE of each file, separated by NUL. A name with a final slash is a directory of files that are
# not executable. It is handled as a unit, because a process for each of thousands of files would take minutes.
each_input() {
  local file name
  for file in "${config_files[@]}"; do
    case $file in
      core/*) name=${file#core/*/} ;;
      *) name=${file#*/} ;;
    esac
    printf '%s\0' config "${name#'{host}/'}" "$tree/${file/'{host}'/$host}"
  done
  each_secret
}

# Reads one file from the output of each_input into `kind`, `name` and `source`.
read_input() { IFS= read -r -d '' kind && IFS= read -r -d '' name && IFS= read -r -d '' source; }

is_present() { [[ -f $1 || ($1 == */ && -d $1) ]]; } # SOURCE

# content_of SOURCE: prints a file, or the checksums of the files in a directory.
content_of() {
  if [[ $1 == */ ]]; then
    (cd -- "$1" && find . -type f -print0 | LC_ALL=C sort -z | xargs -0r sha256sum)
  else
    cat -- "$1"
  fi
}

# Checks that every file is readable, before anything is stopped. Sets `desired_inputs` and `secret_values`.
find_inputs() {
  local kind name source salt
  has_inputs || return 0
  while read_input; do
    ! is_present "$source" || [[ ! -r $source ]] || continue
    if [[ $mode == up || $mode == plan ]]; then
      ! is_delivered "$kind" "$name" || report_undelivered "$name"
      die "$could_not_run" "file $source for ${kind/%s/} $name is missing or unreadable"
    fi
    # A secret that was never delivered counts as a change. Only root can tell that it is missing.
    ((EUID == 0)) && is_delivered "$kind" "$name" || return 0
  done < <(each_input)
  read_secret_values
  salt=$(state_salt)
  desired_inputs=$(describe_inputs "$salt")
}

# Prints the salt for the file digests. The salt prevents precomputed attacks on short secrets.
state_salt() {
  local word salt=''
  if [[ -r $state_root/state/$service ]]; then read -r word salt <"$state_root/state/$service"; fi
  [[ ${word-} == salt && $salt =~ ^[0-9a-f]{32}$ ]] || salt=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
  printf '%s' "$salt"
}

# The digests of delivered secrets and of executable files differ from others, because their copies have other modes.
describe_inputs() { # SALT
  local kind name source prefix
  printf 'salt %s\n' "$1"
  while read_input; do
    prefix=$1
    [[ $kind != secrets ]] || ! is_delivered "$kind" "$name" || prefix=delivered$1
    [[ $kind != config || $name == */ || ! -x $source ]] || prefix=executable$1
    is_present "$source" || prefix=missing source=/dev/null
    printf '%s %s %s\n' "$kind" "$name" "$({ printf '%s' "$prefix" && content_of "$source"; } | sha256sum | cut -d ' ' -f 1)"
  done < <(each_input)
}

# Tests whether the files differ from those that the service last loaded, and adds the differences to `changes`.
inputs_changed() {
  local -A before=()
  local kind name digest unchanged=1
  [[ -n $desired_inputs ]] || return 1
  if [[ -r $state_root/state/$service ]]; then
    while read -r kind name digest; do
      before["$kind $name"]=$digest
    done <"$state_root/state/$service"
  fi
  while read -r kind name digest; do
    [[ $kind == salt || ${before["$kind $name"]-} == "$digest" ]] || add_input_change "$kind" "$name" "${before["$kind $name"]+changed}"
    unset "before[$kind $name]"
  done <<<"$desired_inputs"
  for name in "${!before[@]}"; do
    [[ $name == 'salt '* ]] || add_input_change "${name% *}" "${name#* }" gone
  done
  if [[ $unchanged == 1 ]] && { copies_differ || copies_unverified; }; then
    changes+=("a previous run was interrupted, or the copies in $state_root were modified")
    unchanged=0
  fi
  return "$unchanged"
}

add_input_change() { # KIND NAME HOW
  unchanged=0
  changes+=("${1/%s/} $2: ${3:-new}")
}

# Tests for copies from an interrupted run. If the previous container also exists, the replacement resumes instead.
copies_unverified() { ! exists "$service.prev" && has_previous_copies; }

has_previous_copies() {
  local kind
  for kind in "${all_kinds[@]}"; do
    [[ ! -d $state_root/$kind/$service.prev ]] || return 0
  done
  return 1
}

# remove_copies SUFFIX: deletes the staged (.next) or previous (.prev) copies.
remove_copies() {
  local kind
  for kind in "${all_kinds[@]}"; do rm -rf -- "$(input_dir "$kind")$1"; done
}

copies_differ() {
  local kind name source
  while read_input; do
    if [[ $name == */ ]]; then
      diff --recursive --brief -- "$source" "$(input_dir "$kind")/$name" >/dev/null 2>&1 || return 0
    elif is_template "$kind" "$name"; then
      print_assembled "$source" | cmp --silent - "$(input_dir "$kind")/$name" || return 0
    else
      cmp --silent -- "$source" "$(input_dir "$kind")/$name" || return 0
    fi
  done < <(each_input)
  return 1
}

# --- Staging and validating new copies ---

# The parent directory is private to root. Any user in the container can list the mounted directory.
make_input_dirs() { # KIND
  install -d -m 0755 -- "$state_root"
  install -d -m 0700 -- "$state_root/$1"
  install -d -m 0755 -- "$(input_dir "$1")" "$(input_dir "$1").next"
}

# A delivered secret, or a file that contains a secret, is readable only by the container's user. A host file stays readable by every user in the
# container, for images that drop privileges before they read it.
stage_inputs() {
  local kind name source copy uid=''
  for kind in $(input_kinds); do
    rm -rf -- "$(input_dir "$kind").next"
    make_input_dirs "$kind"
  done
  while read_input; do
    copy=$(input_dir "$kind").next/$name
    if [[ $kind == env-secrets ]]; then
      install -m 0400 -- "$source" "$copy"
    elif is_delivered "$kind" "$name" || is_template "$kind" "$name"; then
      [[ -n $uid ]] || uid=$(container_uid) || exit "$could_not_run"
      install -D -m 0400 -- "$source" "$copy"
      [[ $kind != config ]] || print_assembled "$source" >"$copy"
      chown -- "+$uid" "$copy"
    elif [[ $name == */ ]]; then
      install -d -m 0755 -- "$copy"
      (umask 022 && cp -rT --no-preserve=mode -- "$source" "$copy")
    elif [[ $kind == config && -x $source ]]; then
      install -D -m 0555 -- "$source" "$copy"
    else
      install -D -m 0444 -- "$source" "$copy"
    fi
  done < <(each_input)
  stage_mount_points
  validate_inputs
  reserve_mounts
}

# Creates the mount points of the volumes inside a configuration directory, which is read-only for Docker.
stage_mount_points() {
  local flag mount source target
  ((${#config_files[@]} > 0)) || return 0
  for flag in "${flags[@]}"; do
    [[ $flag =~ ^--mount=.*source=([^,]*),target=([^,]*)|^--tmpfs=()([^:]*) ]] || continue
    source=${BASH_REMATCH[1]} target=${BASH_REMATCH[2]}${BASH_REMATCH[4]}
    for mount in "${config_mounts[@]}"; do
      [[ $target == "$config_directory$mount"/* ]] || continue
      target=$(input_dir config).next${target#"$config_directory"}
      if [[ -e $target ]]; then
        break
      elif [[ -f $source ]]; then
        install -D -m 0444 -- /dev/null "$target"
      else
        install -d -m 0755 -- "$target"
      fi
    done
  done
}

# Creates empty sources for new mounts. Docker requires them when it creates a container, which happens before the
# files are installed.
reserve_mounts() {
  local mount copies
  ((${#config_files[@]} > 0)) || return 0
  copies=$(input_dir config)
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
  local output mount user
  local -a words=(run --rm --pull=never "--network=${joined[0]:-none}" --security-opt=no-new-privileges)
  ((${#config_validate[@]} > 0)) || return 0
  words+=("${host_entries[@]}") # programs such as nginx resolve names while validating
  user=$(flag_value user)
  [[ -z $user ]] || words+=("--user=$user")
  for mount in "${config_mounts[@]}"; do
    words+=("--mount=type=bind,source=$(input_dir config).next$mount,target=$config_directory$mount,readonly")
  done
  words+=("--mount=type=bind,source=$(input_dir secrets).next,target=/run/secrets,readonly")
  words+=("--entrypoint=${config_validate[0]}" "$image" "${config_validate[@]:1}")
  if ! output=$(docker "${words[@]}" 2>&1 </dev/null); then
    log_error "the new configuration is invalid:"
    printf '%s\n' "$output" | hide_secrets | tail -n 30 | sed 's/^/  | /' >&2
    remove_copies .next
    die "$failed" "nothing was changed"
  fi
}

# --- Installing and rolling back copies ---

# Installs the staged files. A backup from an interrupted run is kept, because it is the last known good version.
install_inputs() {
  local kind copies
  has_inputs || [[ -e $state_root/state/$service ]] || return 0 # commit_inputs deletes copies that are no longer used
  inputs_installed=yes
  for kind in $(input_kinds); do
    copies=$(input_dir "$kind")
    if [[ ! -d $copies.prev ]]; then
      rm -rf -- "$copies.aside"
      cp -a -- "$copies" "$copies.aside"
      mv -T -- "$copies.aside" "$copies.prev"
    fi
    sync_files "$copies.next" "$copies"
    rm -rf -- "$copies.next"
  done
}

# sync_files FROM TO: copies each file below FROM to TO, and deletes all other files there. Existing directories are
# kept, because they may be mounted.
sync_files() (
  shopt -s dotglob nullglob # include dotfiles, and temporary files of an interrupted copy
  for file in "$1"/*; do
    copy=$2/${file##*/}
    if [[ -d $file ]] && is_unit "$copy"; then
      sync_unit "$file" "$copy" || return 1
    elif [[ -d $file ]]; then
      [[ -d $copy ]] || { rm -f -- "$copy" && install -d -m 0755 -- "$copy"; } || return 1
      sync_files "$file" "$copy" || return 1
    else
      [[ ! -d $copy ]] || rm -rf -- "$copy" || return 1
      sync_file "$file" "$copy" || return 1
    fi
  done
  for file in "$2"/*; do
    [[ -e $1/${file##*/} ]] || rm -rf -- "$file"
  done
)

# is_unit COPY: tests whether `config_files` lists this directory.
is_unit() {
  local entry
  for entry in "${config_files[@]}"; do
    [[ $entry != */ || $1/ != "$state_root/config/$service/${entry#*/}" ]] || return 0
  done
  return 1
}

# sync_unit FROM TO: replaces a directory as a whole. sync_files deletes the previous one.
sync_unit() {
  local temporary=${2%/*}/.${2##*/}
  rm -rf -- "$temporary.herd-new" "$temporary.herd-old" && cp -a -- "$1" "$temporary.herd-new" || return 1
  [[ ! -e $2 ]] || mv -T -- "$2" "$temporary.herd-old" || return 1
  mv -T -- "$temporary.herd-new" "$2"
}

# sync_file FROM TO: replaces a file atomically. A file that is mounted by itself is overwritten instead, because the
# running container would keep the old one.
sync_file() {
  local mount temporary=${2%/*}/.${2##*/}.herd-new
  for mount in "${config_mounts[@]}"; do
    [[ -n $mount && $2 == "$(input_dir config)$mount" && -f $2 ]] || continue
    cmp --silent -- "$1" "$2" || cp -- "$1" "$2" || return 1
    chown --reference="$1" -- "$2" && chmod --reference="$1" -- "$2" || return 1
    return 0
  done
  cp -a -- "$1" "$temporary" && mv -T -- "$temporary" "$2"
}

# Commits the new files, and deletes the backup and the secrets that the service no longer uses.
commit_inputs() {
  record_inputs || log_error "cannot write to $state_root/state: the next run will treat these files as changed"
  remove_copies .prev
  ((${#secret_env[@]} > 0)) || rm -rf -- "$(input_dir env-secrets)"
  ((${#config_files[@]} + ${#secret_names[@]} > 0)) || rm -rf -- "$(input_dir secrets)"
  ((${#config_files[@]} > 0)) || rm -rf -- "$(input_dir config)"
  has_inputs || rm -f -- "$state_root/state/$service"
  inputs_installed=''
}

# Records the digests of the files in use, for the next run.
record_inputs() {
  has_inputs || return 0
  install -d -m 0700 -- "$state_root/state" &&
    (umask 077 && printf '%s\n' "$desired_inputs" >"$state_root/state/.$service.herd-new") &&
    mv -T -- "$state_root/state/.$service.herd-new" "$state_root/state/$service"
}

# Restores the previous files during a rollback, and reloads the service if it was signalled before.
roll_back_inputs() {
  local kind copies
  [[ -n $inputs_installed ]] || return 0
  inputs_installed=''
  log_error "restoring the previous files"
  for kind in "${all_kinds[@]}"; do
    copies=$(input_dir "$kind")
    rm -rf -- "$copies.next"
    if [[ -d $copies.prev ]]; then
      sync_files "$copies.prev" "$copies" && rm -rf -- "$copies.prev"
    fi
  done
  [[ -n $signalled ]] || return 0
  if signal_process && verify_reload; then
    log "reloaded with the previous files"
  else
    log_error "could not verify that the service reloaded the previous files"
  fi
}

process_state() { docker container inspect --format '{{.State.StartedAt}} {{.State.Running}}' "$service"; }
state_before_signal=''

# Sends the reload signal. `docker kill` is avoided because it disables the restart policy until the next start. The
# container's own user is tried first, because root cannot signal the process if capabilities were dropped.
signal_process() {
  # shellcheck disable=SC2016 # the shell in the container expands it
  local -a words=("$service" /bin/sh -c 'kill -s "$1" 1' sh "${config_reload#SIG}")
  signalled=yes
  # Read before the signal, because Docker can restart a crashed process before `docker exec` returns.
  ((${#config_verify[@]} > 0)) || state_before_signal=$(process_state) || return
  docker exec "${words[@]}" >/dev/null 2>&1 </dev/null || docker_quiet exec --user=0 "${words[@]}"
}

# Verifies a reload. Without a verification command, the reload counts as successful if the process keeps running.
verify_reload() {
  local output
  if ((${#config_verify[@]} == 0)); then
    stays_running
  elif ! output=$(docker exec "$service" "${config_verify[@]}" 2>&1 </dev/null); then
    printf '%s\n' "$output" | hide_secrets | tail -n 10 | sed 's/^/  | /' >&2
    return 1
  fi
}

# Logs the manual steps that the verification command prints, as a server does that pulls other files than these from git.
show_manual_steps() {
  local line
  ((${#config_verify[@]} > 0)) || return 0
  while IFS= read -r line; do
    [[ $line == 'manual step: '* ]] || continue
    log "$line"
    notes+=("${line#*: }")
  done < <(docker exec "$service" "${config_verify[@]}" 2>/dev/null </dev/null)
}

stays_running() {
  sleep "$settle_seconds"
  [[ $(process_state) == "$state_before_signal" && $state_before_signal == *true ]]
}

reload() {
  was_running=yes
  update_in_place
  install_inputs
  signal_process || abort "failed to send the reload signal to $service"
  verify_reload || abort "$service failed to reload the new files"
}

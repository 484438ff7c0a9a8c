# shellcheck shell=bash
# --- Settings that each service script provides ---

cluster=''    # cluster name
service=''    # name of the service and of its container
hosts=()      # hosts that run the service
image=''      # image reference
recorded_ids=''    # those for all architectures, if the hosts have several
recorded_id=''     # image ID from herd.lock; may be empty
recorded_digest='' # registry digest from herd.lock; may be empty
flags=()      # flags for `docker create` on this host, each a single word: --name=value
args=()       # arguments that follow the image
ready_port='' # port that accepts connections once the service is up; may be empty
config_files=()     # configuration files and directories/, relative to the generated directory; {host} is the host name
config_directory='' # their directory in the container; empty for the root directory
config_mounts=('')  # paths below config_directory that are mounted; by default the directory itself
config_validate=()  # command that validates the files in a temporary container
config_verify=()    # command that verifies a reload in the running container
config_reload=''    # signal that reloads the configuration
secret_names=()     # secrets, mounted as /run/secrets/NAME
secret_files=()     # their source files on this host; empty for a delivered secret
secret_env=()       # VARIABLE=SECRET for each environment variable that holds a secret, and =SECRET for one in a template
secret_env_files=() # their source files, as in `secret_files`
assembled_env=() assembled_args=() assembled_files=() # the variables, indices of `args` and files that are templates
# A service script also defines three functions: `at_host NAME` sets `address` and the other per-host variables, and
# fails for an unknown host; `definition` sets `flags`, `args` and the `secret_env` arrays; `directories` calls
# `directory` for each volume.

# --- State of this run ---

mode=up
wait_seconds=60
init_volume='' # set by --init-volume
settle_seconds=3 # uptime after which a container without a health check counts as healthy
image_id=''
image_reference='' # the original value of `image`, which tag_image may replace with an ID
desired_digest=''
stopped_old='' # set while the previous container is stopped for a replacement
was_running='' # set once a running container is restarted or reloaded
further_args=() # the words after `--`
restart_token='' # set by --restart
abort_status='' # overrides the exit status of abort

log() { print_line "$host $service: $*"; }

notes=() # manual steps, for the report

report_waiting() { # REASON [SERVICE]
  report_string waiting "$1"
  print_report service "${2:-$service}"
}

# identify_service [SERVICE]: verifies the ownership, and selects the networks that the deployment has on this host.
identify_service() {
  require_ownership "$@"
  name_networks
}

show_log() {
  log_error "last log lines of container $1:"
  docker logs --tail 30 "$1" 2>&1 | hide_secrets | sed 's/^/  | /' >&2
  local health_output
  health_output=$(docker container inspect "$1" \
    --format '{{if .State.Health}}{{range .State.Health.Log}}{{println .Output}}{{end}}{{end}}' | hide_secrets)
  [[ -z $check_output ]] || health_output=$(hide_secrets <<<"$check_output")
  if [[ -n $health_output ]]; then
    log_error "last health check output:"
    grep . <<<"$health_output" | tail -n 5 | sed 's/^/  | /' >&2
  fi
}

lock='' # file descriptor of the lock file

# acquire_lock NAME: serializes the runs that make changes on this host. The lock is held until the script exits.
acquire_lock() {
  mkdir -p /run/herd || die "$could_not_run" "cannot create /run/herd; run this script as root"
  exec {lock}>"/run/herd/$1.lock" || die "$could_not_run" "cannot open /run/herd/$1.lock"
  flock --wait "$wait_seconds" "$lock" || die "$could_not_run" "timed out after $wait_seconds s waiting for another run of this script to release /run/herd/$1.lock; nothing was changed"
}

# --- Desired and live state ---

# Sets `image_id`. In `up` mode, also fetches the image if it is missing.
find_image() {
  local -a desired=("$image" "$recorded_id" "$recorded_digest")
  image_reference=$image
  case $mode in
    up) get_image "${desired[@]}" || exit "$could_not_run" ;;
    plan) plan_image "${desired[@]}" || exit "$could_not_run" ;;
    *) find_local_image "${desired[@]}" || true ;;
  esac
  image_id=${found_id:-$recorded_id}
  [[ $mode != up || -z $recorded_id ]] || tag_image
}

# Tags the image for convenience. If the tag already points to another image, the container is created from the ID.
tag_image() {
  local named
  named=$(id_of_image "$image") || { docker_quiet tag "$image_id" "$image" && return; }
  if [[ $named != "$image_id" ]]; then
    log "tag $image points to a different image on this host; using $image_id"
    image=$image_id
  fi
}

# Records the images that the service has run, newest first. images/gc.sh keeps the first three for rollbacks.
record_image() {
  local file=$state_root/state/$service.images id
  local -a earlier=() ids=("$image_id")
  [[ ! -r $file ]] || mapfile -t earlier <"$file"
  [[ ${earlier[0]-} != "$image_id" ]] || return 0
  for id in "${earlier[@]}"; do
    [[ -z $id || $id == "$image_id" ]] || ids+=("$id")
  done
  # Several builds can share a reference. A tag of its own protects this one from `docker image prune`.
  [[ ! $image_reference =~ :[0-9a-f]{32}$ ]] || docker_quiet tag "$image_id" "$image_reference-${image_id:7:12}" || true
  install -d -m 0755 -- "$state_root" &&
    install -d -m 0700 -- "$state_root/state" &&
    printf '%s\n' "${ids[@]}" >"$file.herd-new" &&
    mv -T -- "$file.herd-new" "$file"
}

# Sets `desired_digest`, a hash of the arguments of `docker create`. The first hashed word is a format version.
compute_desired() {
  find_image
  load_definition
  args+=("${further_args[@]}")
  full_args=("${args[@]}")
  desired_digest=$(printf '%s\0' herd-create-1 "$image_id" "${flags[@]}" "${secret_env[@]}" -- "${args[@]}" | sha256sum)
  desired_digest="sha256:${desired_digest%% *}"
}

# Prints the desired definition, one shell word per line. It is stored in a label, so later runs can list changes.
# The program's arguments are numbered, so that their order counts and none can be mistaken for a flag of Docker.
describe_desired() {
  local i
  printf '%q\n' "--image=$image" "--image-id=$image_id" "${flags[@]}" "${secret_env[@]/#/--secret-env=}"
  for i in "${!args[@]}"; do printf '%q\n' "--argument=$((i + 1))=${args[i]}"; done
}

# flag_value NAME: prints the value of the last --NAME=value flag.
flag_value() {
  local flag value=''
  for flag in "${flags[@]}"; do
    if [[ $flag == "--$1="* ]]; then
      value=${flag#*=}
    fi
  done
  printf '%s' "$value"
}

# Convert a size such as 2g and a CPU count such as 0.5 to the units of `docker inspect`.
bytes_of() {
  case $1 in
    *k) echo $((${1%k} << 10)) ;;
    *m) echo $((${1%m} << 20)) ;;
    *g) echo $((${1%g} << 30)) ;;
    *b) echo "${1%b}" ;;
    *) echo "${1:-0}" ;;
  esac
}

nano_of() {
  local whole=${1%%.*} part=''
  [[ $1 != *.* ]] || part=${1#*.}
  part=${part}000000000
  echo $((10#0$whole * 1000000000 + 10#${part:0:9}))
}

# IDs of this service's containers, by name.
declare -A id_of=()
renamed='' # current name of the container, if it was renamed manually

list_containers() {
  local row name id other=''
  read_containers || die "$could_not_run" "failed to list containers"
  id_of=() renamed=''
  for row in "${container_rows[@]}"; do
    read -r id name _ <<<"$row"
    case $name in
      "$service" | "$service".next | "$service".prev | "$service".pre-herd) id_of[$name]=$id ;;
      "$service".*) [[ ${service_of[$id]-} != "$service" ]] || id_of[$name]=$id ;;
      *) [[ ${service_of[$id]-} != "$service" ]] || renamed=$name other=$id ;;
    esac
  done
  if [[ -n $renamed ]] && ! exists "$service" && ! exists "$service.prev"; then
    id_of[$service]=$other
  else
    renamed=''
    find_predecessor
  fi
}

restore_name() {
  [[ -z $renamed ]] || docker_quiet rename "$renamed" "$service" || die "$failed" "failed to rename $renamed"
}

exists() { [[ -n ${id_of[$1]-} ]]; }

# inspect NAME: sets the live_* variables.
inspect() { inspect_id "${id_of[$1]}" || die "$could_not_run" "cannot inspect container $1"; }

# record_containers [NAME]: records the IDs of the service's containers, and the name of one that is about to be created.
record_containers() {
  local id
  read_containers || die "$could_not_run" "failed to list containers"
  for id in "${!service_of[@]}"; do
    [[ ${service_of[$id]} != "$service" ]] || set -- "$@" "$id"
  done
  write_record "$deployment/services/$service" "$@"
}

# Prints the container's state, with its health or its exit reason.
describe_state() {
  case $live_state in
    running) printf 'running, health %s' "$live_health" ;;
    exited | dead | restarting) printf '%s, %s' "$live_state" "$live_exit_reason" ;;
    *) printf '%s' "$live_state" ;;
  esac
}

# Exits if the container is not managed by this service. Unmanaged containers are never modified.
require_managed() {
  inspect "$1"
  is_managed || die "$could_not_run" "container ${renamed:-$1} is not managed by service $service of cluster $cluster; rename or remove it, or use --adopt"
}

# --- Choosing an action ---

action=''    # keep, add, update in place, reload, restart, replace, or adopt (reported as replace)
changes=()   # reasons for the action

decide() {
  changes=()
  if ! exists "$service"; then
    action=add
    return
  fi
  inspect "$service"
  if [[ -n $adopting ]] && ! is_managed; then
    action=adopt changes+=("the unmanaged container ${renamed:-$service} is renamed to $service.pre-herd")
    return
  fi
  require_managed "$service"
  if [[ $live_state == paused ]]; then
    die "$could_not_run" "container $service is paused; run \`docker unpause $service\` first"
  fi
  decide_for_managed
}

# Tests whether the service's container, which must have been inspected, was created as it would be now.
is_current() { [[ $live_digest == "$desired_digest" ]] && has_secret_values; }

decide_for_managed() {
  compare name "${renamed:-$service}" "$service"
  if ! is_current; then
    action=replace
    find_differences describe_desired
    find_firewall_drift
    inputs_changed || true
    return
  fi
  if [[ -n $restart_token && -z $stopped_old && $(own_label "$live_id" restart) != "$restart_token" ]]; then
    action=replace changes+=("a restart was requested")
    return
  fi
  find_drift
  find_names_drift
  find_network_drift
  case $live_state in
    running | restarting) action=keep ;;
    *) action=restart changes+=("state: $(describe_state)") ;;
  esac
  if [[ $action == keep && ${#changes[@]} -gt 0 ]]; then
    action='update in place'
  fi
  if inputs_changed && [[ $action != restart ]]; then
    decide_for_inputs
  fi
  # `docker update` can add a limit, but cannot remove one.
  if [[ ($live_memory != 0 && ${flags[*]} != *--memory=*) || ($live_cpus != 0 && ${flags[*]} != *--cpus=*) ]]; then action=replace; fi
}

# Chooses a reload if the container is running and supports one, and a restart otherwise.
decide_for_inputs() {
  action=restart
  if [[ -n $config_reload && $live_state == running ]]; then
    action=reload
  fi
}

# Detects drift in the settings that `docker update` can change.
find_drift() {
  compare memory "$live_memory" "$(bytes_of "$(flag_value memory)")"
  swap_is_unknown || compare memory-swap "$live_swap" "$(bytes_of "$(flag_value memory-swap)")"
  compare cpus "$live_cpus" "$(nano_of "$(flag_value cpus)")"
  compare restart "$live_restart" "$(flag_value restart)"
}

# Tests whether the kernel lacks swap accounting. Docker then drops the swap limit, and no update can restore it.
swap_is_unknown() { [[ $live_swap == -1 ]] && ! { cached swap docker info --format '{{.SwapLimit}}' 2>/dev/null && [[ $answer == true ]]; }; }

compare() {
  [[ $2 == "$3" ]] || changes+=("$1: $2 -> $3")
}

# Splits a flag into `key` and `value`. Each occurrence of a repeatable flag is a separate key.
split_flag() {
  if [[ $1 == "$'"* ]]; then # a word with non-printable bytes
    set -- "${1:2:-1}"
  fi
  case $1 in
    --env=* | --label=* | --argument=*) key=${1%%=*} value=${1#*=} key="${key#--} ${value%%=*}" value=${value#*=} ;;
    --secret-env==*) key="secret ${1#*==}" value='in a string' ;;
    --secret-env=*) value=${1#*=} key="env ${value%%=*}" value="secret ${value#*=}" ;;
    --add-host=* | --publish=* | --mount=* | --log-opt=* | --security-opt=* | --ulimit=* | --cap-*=* | --tmpfs=* | --sysctl=* | \
      --device*=* | --dns*=* | --group-add=* | --expose=* | --annotation=* | --storage-opt=* | --blkio-weight-device=*)
      key=${1#--} value=set
      ;;
    --*=*) key=${1%%=*} key=${key#--} value=${1#*=} ;;
    *) key=$1 value=set ;;
  esac
}

# Adds to `changes` each setting that differs between the live container's label and the desired definition.
find_differences() { # DESCRIBE_FUNCTION
  local -A old=() new=()
  local flag key value desired count=${#changes[@]}
  desired=$("$1")
  [[ $live_description != "$desired" ]] || return 0
  if [[ -z $live_description ]]; then # the definition was too long for a label
    changes+=("definition changed")
    return
  fi
  while IFS= read -r flag; do
    split_flag "$flag"
    old[$key]=$value
  done <<<"$live_description"
  while IFS= read -r flag; do
    split_flag "$flag"
    new[$key]=$value
    [[ -n ${old[$key]+known} && ${old[$key]} == "$value" ]] || changes+=("$key: ${old[$key]-none} -> $value")
  done <<<"$desired"
  for key in "${!old[@]}"; do
    [[ -n ${new[$key]+known} ]] || changes+=("$key: ${old[$key]} -> none")
  done
  ((${#changes[@]} > count)) || changes+=("the order or the number of the options changed")
}

report() {
  local change what=${action/adopt/replace}
  if [[ $what == re* && $what != reload ]] && is_gated; then what+=' (gated)'; fi
  log "$what"
  for change in "${changes[@]}"; do
    print_line "  $change"
  done
}

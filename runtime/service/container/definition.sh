# shellcheck shell=bash
# The parts of the script's `docker run` command on this host.
import common/cluster_hosts common/lists common/paths host/moved_names host/ownership service/container/settings

flags=()                  # all flags but --detach and --name
plain_flags=()            # the same without the variables that contain secrets
declare -gA flag_value=() # the last value of each flag, by its name
image=''                  # the reference of the image
args=()                   # the arguments that follow it
joined_networks=()        # Docker's names of the service's networks; the command has the first one
host_entries=()           # NAME:ADDRESS for each name that the container resolves without DNS
has_names_file=''         # `yes` if it mounts those as /etc/hosts; otherwise they are --add-host flags
moved_names=()            # the entries that override those of this script; see host/moved_names.sh

# Sets `joined_networks`. Their names depend on the deployment's first name on this host; see host/networks.sh.
name_networks() {
  local entry
  joined_networks=()
  for entry in "${networks[@]}"; do
    case $entry in
      default) joined_networks+=("herd-$first_name") ;;
      external:*) joined_networks+=("${entry#*:}") ;;
      *) joined_networks+=("herd-${first_name}_${entry/:/_}") ;;
    esac
  done
}

# load_definition [ARG...]: runs the script's `definition`, and sets the variables above. Appends the ARGs to `args`.
load_definition() {
  local i=2 # after `docker run`
  definition
  name_networks
  flags=() plain_flags=() flag_value=() host_entries=("${host_names[@]}") has_names_file=''
  for (( ; i < ${#run_command[@]}; ++i)); do
    [[ ${run_command[i]} == --* ]] || break
    add_flag "${run_command[i]}"
  done
  image=${run_command[i]}
  args=("${run_command[@]:i+1}" "$@")
  add_group_entries
  apply_moved_names
}

# add_flag FLAG
add_flag() {
  local flag=$1 value=${1#*=} name=${1%%=*}
  case $flag in
    --detach | --name=*) return 0 ;;
    --network=*)
      value=${joined_networks[0]:-$value} # it differs from the script's only after a take-over
      flag=--network=$value
      ;;
    --add-host=*) host_entries+=("$value") ;;
    "--mount=type=bind,source=${path_of[mounted_names]/<service>/$service},target=/etc/hosts"*) has_names_file=yes ;;
  esac

  flags+=("$flag")
  flag_value[${name#--}]=$value
  if [[ $name != --env ]] || ! is_listed "${value%%=*}" "${assembled_env[@]}"; then
    plain_flags+=("$flag")
  fi
}

# Adds the hosts of `host_name_groups` to `host_entries`.
add_group_entries() {
  local name
  ((${#host_name_groups[@]} > 0)) || return 0
  load_cluster_hosts
  for name in "${cluster_hosts[@]}"; do
    if [[ -n ${host_address[$name]} ]] && is_listed "${host_group[$name]}" "${host_name_groups[@]}"; then
      host_entries+=("$name:${host_address[$name]}")
    fi
  done
}

# Sets `moved_names`, and applies them to `host_entries`.
apply_moved_names() {
  local entry
  read_moved_names moved_names "$service" "$generated_directory"
  ((${#moved_names[@]} > 0)) || return 0
  drop_entries host_entries "${moved_names[@]}"
  for entry in "${moved_names[@]}"; do
    if [[ $entry != *: ]]; then
      host_entries+=("$entry")
    fi
  done
}

# mount_source TARGET: returns in REPLY the host path or the Docker volume that the command mounts at TARGET, or else
# the empty string.
mount_source() {
  local target=$1 flag quote='"'
  REPLY=''
  for flag in "${flags[@]}"; do
    [[ $flag == --mount=* ]] || continue
    # The value is CSV: a field with a comma or a quote is quoted, and its quotes are doubled.
    flag=${flag//$quote$quote/$'\n'}
    flag=${flag//$quote/}
    flag=${flag//$'\n'/$quote}
    if [[ $flag, == *",target=$target,"* ]]; then
      flag=${flag#*,source=}
      REPLY=${flag%%,target=*}
    fi
  done
}

# list_mount_points ARRAY_NAME: fills an array with the paths in the container at which the command mounts anything.
list_mount_points() {
  local -n mount_points=$1
  local flag quote='"'
  mount_points=()
  for flag in "${flags[@]}"; do
    if [[ $flag =~ ^--mount=.*,\"target=(([^\"]|\"\")*)\" ]]; then
      mount_points+=("${BASH_REMATCH[1]//$quote$quote/$quote}")
    elif [[ $flag =~ ^--mount=.*,target=([^,]*) || $flag =~ ^--tmpfs=([^:]*) ]]; then
      mount_points+=("${BASH_REMATCH[1]}")
    fi
  done
}

# is_mount_point TARGET: tests whether the command mounts anything at a path in the container.
is_mount_point() {
  local flag
  for flag in "${flags[@]}"; do
    [[ $flag != "--tmpfs=$1:"* ]] || return 0
  done
  mount_source "$1"
  [[ -n $REPLY ]]
}

# shellcheck shell=bash
# Creating and starting containers. Whatever is added to the script's `docker run` command is added here.
import common/messages common/project docker/client docker/containers docker/exec_check host/inventory host/records
import common/paths service/container/containers service/container/description service/container/image
import service/container/options service/container/settings service/inputs/secrets service/network/isolation
import service/network/names service/network/network service/volumes/volumes docker/receive

# create_container NAME FLAG...: creates a managed container with the service's image and arguments.
create_container() {
  local name=$1 id
  local -a added
  shift
  require_identity_support
  bookkeeping_labels added
  guard_flags added
  if [[ $name == "$service.surge" ]]; then
    next_surge_number
    identity_flags added surge "$REPLY"
  else
    identity_flags added own
  fi
  prepare_network
  flush_arrivals

  # The name is recorded first, so that the container has an owner even if this script is killed before it has the ID.
  record_containers "$name"
  if [[ -z $health_command ]]; then
    id=$(create_with_secrets --name="$name" "$@" "${added[@]}" "$image_to_run" "${full_args[@]}") || return
  else
    id=$(create_with_exec_check "$name" "$@" "${added[@]}" "$image_to_run" "${full_args[@]}") || return
  fi
  add_container "$id" "$name" created
  record_containers "$id"
  assign_owners
  connect_further_networks "$name" "$@"
}

# Returns 1 or 2 in REPLY. If the service's inspected container has been a surge container, it still has the other
# number in its MAC address and in its label org.herdc.surge.
next_surge_number() {
  local id=${id_of[$service]-}
  REPLY=1
  if [[ ${container[$id.label.org.herdc.surge]-} == 1 ]]; then
    REPLY=2
  fi
}

# bookkeeping_labels ARRAY_NAME: fills an array with the flags by which later runs recognize a container.
bookkeeping_labels() {
  local -n label_flags=$1
  local description=$desired_description gate_lines
  if ((${#description} >= 100000)); then
    description='' # it would exceed the limit for one argument, so changes are detected but not listed
  fi
  find_desired_digest
  label_flags=(
    "--label=org.herdc.cluster=$deployment"
    "--label=org.herdc.service=$service"
    "--label=org.herdc.digest=$desired_digest"
    "--label=org.herdc.definition=$description"
    ${options[restart]:+"--label=org.herdc.restart=${options[restart]}"}
  )
  if ((${#host_network_ports[@]} > 0)); then # Docker does not know them; see blockers.sh
    label_flags+=("--label=org.herdc.ports=${host_network_ports[*]}")
  fi
  if has_gate; then # --prune needs the gate after the service's script has been deleted
    printf -v gate_lines '%s\n' "$gate_image $gate_id $gate_digest" "${gate[@]}"
    label_flags+=("--label=org.herdc.gate=${gate_lines%$'\n'}")
  fi
}

# record_containers NAME|ID: records the service's present containers and one more.
record_containers() {
  local id
  local -a entries=("$1")
  for id in "${container_ids[@]}"; do
    if is_managed "$id"; then
      entries+=("$id")
    fi
  done
  write_record "${path_of[claim]/<service>/$service}" "${entries[@]}"
}

# create_with_exec_check NAME ARG...: like `docker create`, with `health_command` as the health check.
create_with_exec_check() {
  local name=$1 template=$service.herd-template status=0
  if [[ -n ${container_named[$template]-} ]]; then # left by an interrupted run
    docker_quiet rm --volumes "$template" || true
  fi
  create_with_secrets --name="$template" "${@:2}" >/dev/null || return
  { copy_with_exec_check "$template" "$name" "$health_command" 2>&1 >&4 | hide_secrets >&2; } 4>&1 || status=1
  docker_quiet rm --volumes "$template" || true
  return "$status"
}

# --- Starting ---

# start_container NAME: returns 2 if the host lacks an address of the container or cannot mount a Docker volume, which
# the boot unit retries, and 1 for any other failure.
start_container() {
  local name=$1 output port
  # Other errors quote the command or the user of the image, which must not be able to cause a restart of Docker.
  local network_error='^Error response from daemon: (failed to set up container networking|driver failed|Bind for)'
  forget_details "${container_named[$name]:-$name}"
  if [[ $name == "$service" ]]; then # a surge container shares the file with a running one
    reset_names_copy
  fi
  if output=$(exec docker start "$name" 2>&1 >/dev/null); then
    announce_container "${container_named[$name]:-$name}"
    return 0
  fi

  cat -v <<<"$output" >&2
  if [[ $output == *'cannot assign requested address'* ]]; then
    log_error "container $name publishes a port on an address that this host does not have"
    return "$could_not_run"
  elif [[ $output == 'Error response from daemon: error while mounting volume '* ]]; then
    return "$could_not_run"
  fi
  [[ $output =~ $network_error && $output =~ :([0-9]+)' failed: port is already allocated' ]] || return "$failed"
  port=${BASH_REMATCH[1]}
  [[ -z $(docker ps --quiet --filter "publish=$port") ]] || return "$failed"
  release_stale_port "$port" && docker_quiet start "$name" || return "$failed"
}

# release_stale_port PORT: after a power failure during a start, Docker can keep the ports of a container that no longer
# exists (moby/libnetwork issue 1790). Only a restart of dockerd releases them.
release_stale_port() {
  local reason="Docker still reserves port $1 for a container that no longer exists"
  if ! docker_setting LiveRestoreEnabled || [[ $REPLY != true ]]; then
    log_error "$reason. Live restore is off, so restarting Docker stops all containers on this host;" \
      "run \`service docker restart\` when that is acceptable, then $run_again"
    return 1
  fi

  log "$reason; restarting Docker (running containers are not affected)"
  # Without systemd, the new dockerd would inherit the locks and hold them until it exits.
  (close_inherited_descriptors && service docker restart >/dev/null </dev/null) || return 1
  wait_for_docker
}

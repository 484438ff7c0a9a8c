# shellcheck shell=bash
# Running a command in the service's container, or in a temporary one like it.
import common/messages common/this_host service/container/containers service/container/definition
import service/container/image service/container/options service/container/settings service/inputs/secrets
import service/network/isolation service/network/network service/volumes/data_guards service/volumes/volumes
import service/begin

# Implements --exec. The command gets the standard streams of this script, and decides its exit status.
execute() {
  local -a words=("${further_args[@]}")
  if ((${#words[@]} == 0)); then
    words=(/bin/sh -c 'command -v bash >/dev/null && exec bash; exec sh')
  fi
  if [[ -n ${options[rm]} ]]; then
    execute_in_new_container "${words[@]}"
  fi

  read_service_containers
  if exists "$service"; then
    require_managed "$service"
  fi
  if ! exists "$service" || ! is_running "${id_of[$service]}"; then
    die "$could_not_run" "$service is not running on $host; --rm runs the command in a new container"
  fi
  exec docker exec --interactive ${options[tty]:+--tty} "${id_of[$service]}" "${words[@]}"
}

# execute_in_new_container COMMAND...: the container has the image, the variables, the mounts and the networks of the
# service, but neither its ports nor its aliases.
execute_in_new_container() {
  local name=$service.exec-$$ flag
  local -a words=("--name=$name")
  load_desired_state
  require_valid_copies
  require_identity_support
  for flag in "${plain_flags[@]}"; do
    case $flag in
      --publish=* | --network-alias=* | --mac-address=* | --restart=* | --entrypoint=* | --health-* | --log-*) ;;
      *) words+=("$flag") ;;
    esac
  done
  guard_flags words
  identity_flags words temporary
  words+=(--rm --interactive ${options[tty]:+--tty} --no-healthcheck --log-driver=none "--entrypoint=$1")

  create_with_secrets "${words[@]}" "$image_id" "${@:2}" </dev/null >/dev/null ||
    die "$could_not_run" "failed to create a container of $service"
  connect_further_networks "$name" || die "$could_not_run" "failed to connect container $name to its networks"
  exec docker start --attach --interactive "$name"
}

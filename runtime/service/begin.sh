# shellcheck shell=bash
# The first steps that the commands of services and jobs share.
import common/messages common/this_host docker/client docker/containers host/facts host/inventory host/ownership
import service/container/adoptable service/container/containers service/container/definition
import service/container/description service/container/image service/container/lock service/container/options
import service/container/settings service/container/stop service/inputs/damage service/inputs/inputs
import service/volumes/contents service/volumes/data_guards service/volumes/volumes service/blockers

# Finds this host and the deployment, and exits unless the deployment may run the service here.
identify_service() {
  find_host
  set_log_prefix "$host $service"
  require_docker_client
  require_ownership "$service"
  if [[ ${options[mode]} != describe ]]; then # only a probe may trust all facts of its session
    refresh_facts
  fi
}

# load_desired_state [ARG...]: loads the definition, with further arguments, and everything that it refers to. The mode
# decides whether a missing image is fetched, and whether a missing file is an error.
load_desired_state() {
  load_definition "$@"
  load_volumes
  case ${options[mode]} in
    up | surge | run | receive | test) find_service_image fetch ;;
    plan) find_service_image plan ;;
    *) find_service_image look ;;
  esac
  describe_definition

  # A report requires every file only if a deployment, which provides the secrets, is about to follow.
  case ${options[mode]}:${HERD_SECRETS-} in
    status:* | describe:) find_inputs lenient ;;
    *) find_inputs strict ;;
  esac
}

# Takes the service's lock, and then reads what its previous holder may have changed.
lock_and_inspect() {
  local -a strangers
  lock_service
  find_inputs strict
  if find_damaged_copy; then
    die_of_damaged_copy "$REPLY"
  fi
  require_inventory --keep-details
  find_service_containers
  forget_unreliable_details
  # One call serves all later questions. Whatever fails here is asked for again when it is needed.
  running_strangers strangers
  inspect_containers "${id_of[@]}" "${strangers[@]}" 2>/dev/null || true
}

# Forgets the inspections from before the lock, because the health, the limits and the networks may have changed.
# They do not matter for the only container of a service, if its definition is outdated.
forget_unreliable_details() {
  local id outdated=''
  if [[ -z $job && ${#id_of[@]} == 1 ]] && exists "$service" && is_managed "${id_of[$service]}"; then
    id=${id_of[$service]}
    if ! has_desired_definition "$id"; then
      outdated=$id
    fi
  fi
  for id in "${container_ids[@]}"; do
    if [[ $id != "$outdated" ]]; then
      forget_details "$id"
    fi
  done
}

# Begins a run that changes a service. After this, its volumes exist and are safe to use.
begin_changes() {
  lock_and_inspect
  refuse_if_kept_stopped
  require_adoptable
  check_volumes
  require_kept_data
  require_released_volumes
  create_volumes
  accept_losses
  trap '' PIPE # on Ctrl-C or a lost connection, the reader of our output exits first
}

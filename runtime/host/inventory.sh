# shellcheck shell=bash
# Which deployment and which service each container belongs to. The records decide that, because anyone who can build an
# image or start a container can set labels.
import common/project docker/client docker/containers docker/images docker/networks docker/volumes host/records
import common/paths

declare -gA owner_of=()   # the deployment of each container that has one, by ID
declare -gA service_of=() # the service of each container of this deployment, by ID
has_inventory=''

# read_inventory [--keep-details]: lists the containers and sets the variables above. Works like list_containers.
# shellcheck disable=SC2120 # other modules pass the option
read_inventory() {
  has_inventory=''
  list_containers "$@" || return 1
  assign_owners
  has_inventory=yes
}

# Makes the next reuse_inventory ask Docker.
forget_inventory() { has_inventory=''; }

# Like read_inventory, but exits if it fails.
# shellcheck disable=SC2120 # other modules pass the option
require_inventory() {
  require_docker_client
  read_inventory "$@" || die_without_docker "$REPLY"
}

# Like require_inventory, for a caller that changes nothing and can therefore use an earlier list.
reuse_inventory() {
  if [[ -z $has_inventory ]]; then
    require_inventory
  fi
}

# Sets `owner_of` and `service_of` from the records and the table of containers.
assign_owners() {
  local -A claim_of=() # "DEPLOYMENT/services/SERVICE" for each recorded ID or name
  local file entry id claim
  local -a claim_files
  list_files claim_files claim
  for file in "${claim_files[@]}"; do
    [[ -f ${file%/services/*}/history && -f $file ]] || continue
    while read -r entry; do
      [[ -n $entry ]] || continue
      claim_of[$entry]=${file#"$owners"/}
    done <"$file"
  done

  owner_of=() service_of=()
  for id in "${container_ids[@]}"; do
    claim=${claim_of[$id]-}
    if [[ -z $claim ]]; then
      # A run was interrupted before it could record the ID. The name counts if the label names that service.
      claim=${claim_of[${container[$id.name]}]-}
      [[ -n $claim && ${container[$id.service_label]-} == "\"${claim##*/}\"" ]] || continue
    fi
    owner_of[$id]=${claim%%/*}
    if [[ $claim == "$deployment"/* ]]; then
      service_of[$id]=${claim##*/}
    fi
  done
}

# Inspects this deployment's containers, and their images and volumes, with one call each. A probe does that once for
# all services. Whatever fails here is asked for again when it is needed.
inspect_deployment() {
  local -A images=() volumes=()
  local id number volume
  inspect_containers "${!service_of[@]}" 2>/dev/null || true
  learn_networks_of "${!service_of[@]}"
  for id in "${!service_of[@]}"; do
    [[ -n ${container[$id.is_inspected]-} ]] || continue
    images[${container[$id.created_from]}]=yes
    for number in ${container[$id.all_mounts]}; do
      volume=${container[$id.mount.$number.volume]}
      [[ -n $volume ]] || continue
      volumes[$volume]=yes
    done
  done

  if ((${#images[@]} > 0)); then
    inspect_images "${!images[@]}" || true
  fi
  inspect_volumes "${!volumes[@]}" || true
}

# own_label ID NAME: returns the label org.herdc.NAME of an inspected container in REPLY. Fails if it is missing or
# inherited from the image, which may come from anyone.
own_label() {
  local id=$1 key=label.org.herdc.$2 inherited=''
  local value=${container[$id.$key]-}
  [[ -n $value ]] || return 1
  if image_id_of "${container[$id.image]}"; then
    inherited=${image_details[$REPLY.$key]-}
  fi
  [[ $value != "$inherited" ]] || return 1
  REPLY=$value
}

# is_scheduled ID: tests whether a container has a name such as Mesos and Nomad give theirs.
is_scheduled() { [[ ${container[$1.name]} =~ ^mesos-|-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$ ]]; }

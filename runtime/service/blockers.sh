# shellcheck shell=bash
# The other services of this deployment whose running containers have a port or a volume that this one is about to take.
# The caller updates or stops those first, or refuses the change.
import common/lists common/messages common/report docker/containers host/inventory host/storage
import service/container/containers service/container/description service/container/settings service/volumes/volumes

# Adds "SERVICE port NUMBER/PROTOCOL" or "SERVICE volume NAME" for each to the report.
report_blockers() {
  local id
  local -a blockers=()
  for id in "${!service_of[@]}"; do
    if [[ ${service_of[$id]} != "$service" ]] && is_running_state "${container[$id.state]}"; then
      inspect_containers "$id" 2>/dev/null || continue # it has ended in the meantime
      find_taken_ports "$id" blockers
      if ! own_label "$id" job; then # a job may work on the data of a running service
        find_taken_volumes "$id" blockers
      fi
    fi
  done
  report_list blockers "${blockers[@]}"
}

# --- Ports ---

# find_taken_ports ID ARRAY_NAME: appends the ports of the definition that an inspected container has.
find_taken_ports() {
  local id=$1 listening='' ours theirs
  local -n taken_ports=$2
  local -a our_ports their_ports
  if own_label "$id" ports; then
    listening=$REPLY
  fi
  list_ports "$desired_description" "${host_network_ports[*]}" our_ports
  list_ports "${container[$id.label.org.herdc.definition]-}" "$listening" their_ports
  for ours in "${our_ports[@]}"; do
    for theirs in "${their_ports[@]}"; do
      if ports_overlap "$ours" "$theirs"; then
        taken_ports+=("${service_of[$id]} port $REPLY")
      fi
    done
  done
}

# list_ports DESCRIPTION HOST_NETWORK_PORTS ARRAY_NAME: fills an array with "ADDRESS PROTOCOL FIRST LAST" for each port
# or range that a container occupies on the host.
list_ports() {
  local lines=${1//\\/}$'\n' port first
  local -n listed_ports=$3
  local published=$'\n--publish=([^\n]*):([0-9]+)(-([0-9]+))?:[0-9-]+/([a-z]+)(\n.*)'
  listed_ports=()
  for port in $2; do
    lines+="--publish=0.0.0.0:${port%/*}:$port"$'\n'
  done
  while [[ $lines =~ $published ]]; do
    first=${BASH_REMATCH[2]}
    listed_ports+=("${BASH_REMATCH[1]:-0.0.0.0} ${BASH_REMATCH[5]} $first ${BASH_REMATCH[4]:-$first}")
    lines=${BASH_REMATCH[6]}
  done
}

# ports_overlap ONE OTHER: tests two results of list_ports, and returns their first common NUMBER/PROTOCOL in REPLY.
ports_overlap() {
  local address protocol first last other_address other_protocol other_first other_last
  read -r address protocol first last <<<"$1"
  read -r other_address other_protocol other_first other_last <<<"$2"
  [[ $protocol == "$other_protocol" ]] && ((10#$first <= 10#$other_last && 10#$other_first <= 10#$last)) || return 1
  REPLY=$((10#$first > 10#$other_first ? 10#$first : 10#$other_first))/$protocol
  is_listed "$address" "$other_address" 0.0.0.0 || [[ $other_address == 0.0.0.0 ]]
}

# --- Volumes ---

# find_taken_volumes ID ARRAY_NAME: appends the exclusive volumes that an inspected container writes to, unless it
# already shares them with this service, or is declared to.
find_taken_volumes() {
  local id=$1 own=${id_of[$service]-} i
  local -n taken_volumes=$2
  for i in "${!volume_storage[@]}"; do
    is_exclusive_volume "$i" || continue
    [[ ${volume[$i.type]} != socket && ,${volume[$i.writers]}, != *,"${service_of[$id]}",* ]] || continue
    if [[ -n $own ]] && is_running "$own" && writes_to "$own" "${volume_storage[i]}"; then
      continue
    elif writes_to "$id" "${volume_storage[i]}"; then
      taken_volumes+=("${service_of[$id]} volume ${volume[$i.name]/#-/${volume_storage[i]}}")
    fi
  done
}

# Exits if the service that hands a directory over still writes to it.
require_released_volumes() {
  local i id
  for i in "${!volume_storage[@]}"; do
    [[ -n ${volume[$i.giver]} ]] || continue
    id=${container_named[${volume[$i.giver]}]-}
    is_running_state "${container[$id.state]-}" || continue
    if ! inspect_containers "$id" || writes_to "$id" "${volume_storage[i]}"; then
      die "$could_not_run" "${volume[$i.giver]} still writes to ${volume_storage[i]}; nothing was changed." \
        "Update or remove it first"
    fi
  done
}

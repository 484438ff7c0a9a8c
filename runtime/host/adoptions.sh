# shellcheck shell=bash
# Adopting several containers as a whole, such as a Compose project.
#
# Before an adoption changes a container, it records "ID NAME RESTART_POLICY STATE" in adopted/SERVICE, where SERVICE is
# that container's successor. The deployment then either deletes these records, or restores all containers from them.
# The record `replaced` keeps the IDs of those that were not restored, until the host is retired.
import common/files common/lists common/paths docker/containers host/inventory host/records host/removal
import docker/flush

# record_predecessor SERVICE ID: records an inspected container, unless an earlier run has done so.
record_predecessor() {
  local successor_name=$1 id=$2
  local name=${container[$id.name]}
  if [[ ! -e ${path_of[adopted]}/$successor_name && $name != *.pre-herd ]]; then
    write_record "${path_of[adopted]}/$successor_name" "$id $name ${container[$id.restart]} ${container[$id.state]}"
  fi
}

# end_adoptions commit|restore|completed: `completed` commits only if every container has its successor.
end_adoptions() {
  local outcome=$1 records=${path_of[adopted]}
  [[ -d $records ]] || return 0
  read_inventory || return 1
  case $outcome in
    completed) has_all_successors "$records"/* || return 0 ;;
    restore) restore_predecessors "$records"/* || return 1 ;;
  esac
  if [[ $outcome != restore ]]; then
    write_record "${path_of[replaced]}" "$(print_predecessors)"
  fi
  flush_host # the containers, before the records from which they could be restored
  rm -r -- "$records"
}

# Prints the ID of each container that an adoption has stopped.
print_predecessors() { print_files "${path_of[replaced]}" "${path_of[adopted]}"/* | cut -d ' ' -f 1; }

# has_all_successors RECORD...: a successor that is still on trial does not count.
has_all_successors() {
  local file
  for file in "$@"; do
    is_listed "${file##*/}" "${service_of[@]}" || return 1
    [[ ! -e ${path_of[adoption]/<service>/${file##*/}} ]] || return 1
  done
}

# restore_predecessors RECORD...: removes the successors, and returns the recorded containers to their earlier state.
restore_predecessors() {
  local file id name policy state status=0
  local -a records=() were_running=()
  for file in "$@"; do
    # A successor stays if its predecessor has been removed.
    if read -r id _ <"$file" && is_listed "$id" "${container_ids[@]}"; then
      records+=("$file")
    fi
  done
  for file in "${records[@]}"; do
    remove_successor "${file##*/}" || return 1
  done

  for file in "${records[@]}"; do
    read -r id name policy state <"$file"
    if [[ ${container[$id.name]} != "$name" ]]; then
      rename_container "${container[$id.name]}" "$name" || status=1
    fi
    change_container update --restart="$policy" "$id" || status=1
    if [[ $state == running || $state == restarting ]]; then
      were_running+=("$id")
    fi
  done
  start_oldest_first "${were_running[@]}" && return "$status"
}

# start_oldest_first ID...: starts containers in the order of their creation, in which Compose has started them.
start_oldest_first() {
  local id status=0
  inspect_containers "$@" || return 1
  while read -r _ id; do
    change_container start "$id" || status=1
  done < <(for id in "$@"; do echo "${container[$id.created]} $id"; done | sort)
  return "$status"
}

# remove_successor SERVICE
remove_successor() {
  local name=$1 id
  for id in "${!service_of[@]}"; do
    if [[ ${service_of[$id]} == "$name" ]]; then
      change_container stop "$id" && remove_container "${container[$id.name]}" || return 1
    fi
  done
  rm -f -- "${path_of[adoption]/<service>/$name}" "${path_of[deployed]/<service>/$name}" \
    "${path_of[former_release]/<service>/$name}"
}

# prune_adopted [NAME...]: removes these adopted containers, or all, if they can be pruned. Their volumes stay.
prune_adopted() {
  local id name
  end_adoptions completed && read_inventory || return
  for id in "${container_ids[@]}"; do
    name=${container[$id.name]}
    if is_listed "$name" "${@:-$name}" && can_be_pruned "$id"; then
      remove_container "$name" || return
      flush_host
      echo "removed the adopted container $name" >&2
    fi
  done
}

# can_be_pruned ID: tests for an adopted container whose service is running, has completed, or has left this host.
can_be_pruned() {
  local id=$1 name=${container[$1.name]} successor_id
  [[ $name == *.pre-herd && ${container[$id.state]} != running ]] || return 1
  [[ ! -e ${path_of[adopted]} && ! -e ${path_of[adoption]/<service>/${name%.*}} ]] || return 1
  if is_unclaimed_predecessor "$name"; then
    grep -qsxF -- "$id" "${path_of[replaced]}"
    return
  fi

  successor_id=${container_named[${name%.*}]-}
  [[ -n $successor_id ]] && is_listed "${name%.*}" "${service_of[@]}" && inspect_containers "$successor_id" || return 1
  [[ ${container[$successor_id.state]} == running ]] || has_finished "$successor_id"
}

# Removes the stopped containers that adoptions have left, whose variables may hold secrets. Their volumes stay.
remove_predecessors() {
  local id name
  local -a recorded
  mapfile -t recorded < <(print_predecessors)
  for id in "${container_ids[@]}"; do
    name=${container[$id.name]}
    if [[ -n ${owner_of[$id]-} ]] || is_running_state "${container[$id.state]}"; then
      continue
    elif is_listed "$id" "${recorded[@]}" || is_unclaimed_predecessor "$name"; then
      remove_container "$name" || return
      echo "removed the adopted container $name" >&2
    fi
  done
  rm -rf -- "${path_of[replaced]}" "${path_of[adopted]}"
}

# is_unclaimed_predecessor NAME: tests for SERVICE.pre-herd, unless a deployment still has that service on this host.
is_unclaimed_predecessor() {
  local -a claim_files
  [[ $1 == *.pre-herd ]] || return 1
  list_files claim_files claim '' "${1%.*}"
  ((${#claim_files[@]} == 0))
}

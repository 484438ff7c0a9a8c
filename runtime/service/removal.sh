# shellcheck shell=bash
# Removing a service from this host. Its data is always kept.
import common/files common/messages common/paths common/this_host docker/containers host/inventory host/lifetimes
import host/networks host/ownership host/removal host/timers service/container/containers service/container/definition
import service/container/lock service/container/options service/container/settings service/network/network service/gate
import common/flush docker/flush

# Tests whether this host is one of `former_hosts`, and then sets `host`.
is_former_host() {
  local name
  ((${#former_hosts[@]} > 0)) || return 1
  identify_host
  if at_host "$host"; then
    return 1
  fi
  for name in "${former_hosts[@]}"; do
    if [[ $host == "$name" || $host == "${name%%.*}" ]]; then
      set_host "$name"
      return 0
    fi
  done
  return 1
}

# Runs the script on a host that was removed from the service.
former_host_main() {
  set_log_prefix "$host $service"
  require_ownership
  read_service_containers
  if ! exists "$service"; then
    if [[ ${options[mode]} == leave ]] && owns "$service"; then # someone has removed the container manually
      rm -f -- "${path_of[roll]/<service>/$service}"            # a rejoin must pass the gate
      release_claim "$service"
    fi
    log "this host was removed from the service and has no container"
    return 0
  fi

  require_managed "$service"
  case ${options[mode]} in
    leave) leave_service ;;
    plan) log "remove: $host was removed from $service; --leave removes the container and keeps its data" ;;
    *)
      log "this host was removed from the service but still has its container;" \
        "run $(advice "core/$service.sh --leave" "\`herdc deploy --prune\`")"
      report_waiting "this host was removed from the service but still has its container"
      return "$waiting"
      ;;
  esac
}

# Implements --leave.
leave_service() {
  local id=${id_of[$service]}
  local -a network
  lock_service
  at_host "${hosts[0]}" # this host is no longer in the table, and any other one has the names of the members
  load_definition
  gate_network_flags network
  may_leave "$id" "$service" "${network[@]}" || return
  remove_service_container "$id" "$service"
  release_claim "$service"
}

# remove_service_container ID SERVICE: removes an inspected container, and prints where its data remains.
remove_service_container() {
  local id=$1 service_name=$2 name=${container[$1.name]} number sources
  sources=$(for number in ${container[$id.all_mounts]}; do
    printf '%s\n' "${container[$id.mount.$number.source]}"
  done | grep . | sort | paste -sd ' ') || true

  rm -f -- "${path_of[roll]/<service>/$service_name}" # the gate has forgotten this host
  disable_restart "$name" || die "$failed" "failed to update container $name"
  change_container stop "$name" || die "$failed" "failed to stop $name"
  remove_container "$name" || die "$failed" "failed to remove $name"
  if [[ $name == "$service_name" || $name == "$service_name.surge" ]]; then # a leftover container owns no rules
    drop_rules_of "$name" || die "$failed" "removed $name, but not its firewall rules"
  fi
  remove_unused_networks || die "$failed" "removed $name, but not its network"
  flush_host
  print_line "$host $name: removed; data is kept${sources:+ in $sources}"
}

# release_claim SERVICE: once its last container is gone, deletes the files of a service, and frees its name for other
# deployments. The data keeps its owner.
release_claim() {
  local name=$1 id
  require_inventory
  for id in "${!service_of[@]}"; do
    [[ ${service_of[$id]} != "$name" ]] || return 0
  done
  remove_timer "$name" # the container may have been removed manually
  drop_rules_of "$name" || die "$failed" "failed to unload the firewall rules of $name"
  release_images "$name"
  remove_files service "$name"
  flush_host_files
}

# release_images SERVICE: records that this deployment has run the service's images. On a host with several deployments,
# images/gc.sh would otherwise keep them, as those of a neighbor.
release_images() {
  local file=${path_of[images]/<service>/$1} ids
  [[ -f $file ]] || return 0
  ids=$(print_files "$file" "${path_of[former_images]}" | sort --unique)
  write_durably "${path_of[former_images]}" 0644 "$ids" || # a removal must be able to free a full disk
    log_error "cannot write ${path_of[former_images]}: a cleanup may keep the images of $1"
}

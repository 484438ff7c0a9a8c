# shellcheck shell=bash
# Starting the new version beside the present one, so that an update loses no request.
#
# Two containers can share neither a name nor a published port. The new version therefore starts as SERVICE.surge, with
# its own ports and its own copies of the files. The caller sends the requests there while the service's container is
# replaced as usual, and then removes it.
#
# If it needs neither, it gets the label org.herdc.surge. The replacement then promotes it: it is renamed to SERVICE
# while it runs, so the new version starts only once.
import common/messages common/paths common/report common/this_host docker/containers docker/flush host/firewall
import host/inventory host/ownership host/removal service/container/containers service/container/definition
import service/container/description service/container/lock service/container/options service/container/phase
import service/container/settings service/inputs/copies service/network/names service/network/network
import service/volumes/anonymous_volumes service/begin service/create service/decision service/health

# The results of find_surge_flags.
surge_flags=()
surge_ports=() # "PORT CONTAINER_PORT SURGE_PORT" for each published TCP port

promoted_id='' # the surge container that this run promotes, if any

# Implements --surge. It does nothing unless a running container is about to stop, and may overlap.
start_surge() {
  local id
  begin_changes
  remove_surge
  decide
  require_safe_start
  id=${id_of[$service]-}
  if [[ $action == replace || $action == restart ]] && is_running "$id" && may_overlap "$id"; then
    trap 'remove_surge_after_failure; exit "$failed"' INT TERM HUP
    prepare_surge
    run_surge_container || die "$failed" "the existing container was not changed"
    log "the new version is healthy as $service.surge"
    report_surge_endpoints "${id_of[$service.surge]}"
  fi
  print_report service "$service"
}

# may_overlap ID: tests whether an inspected container has no data, or may share it.
may_overlap() { [[ -z ${container[$1.mounts]} || -n $shares_volumes ]]; }

prepare_surge() {
  local kind
  write_names keep
  prepare_network
  stage_inputs
  if [[ ${options[mode]} == surge && $action == replace ]] && ! has_exclusive_flag && keeps_mounted_files; then
    remove_copies .next
    next_surge_number
    surge_flags=("${plain_flags[@]}" "--label=org.herdc.surge=$REPLY")
    anonymous_mount_flags anonymous_volumes surge_flags
    return 0
  fi

  for kind in $(used_kinds); do
    mv -T -- "${path_of[$kind]/<service>/$service}".{next,surge}
  done
  find_surge_flags
  if ((${#surge_ports[@]} > 0)); then
    with_network_lock set_rules "$first_name.$service.surge" "$(print_surge_rules)" ||
      die "$could_not_run" "failed to load the firewall rules; the container was not changed"
  fi
}

# Tests for a flag that only one container may have at a time. Docker cannot add it to a running one.
has_exclusive_flag() {
  local flag
  for flag in "${flags[@]}"; do
    [[ ! $flag =~ ^--(publish|mac-address|network-alias)= ]] || return 0
  done
  return 1
}

# Starts the surge container and waits until it is healthy. Otherwise removes it, and fails.
run_surge_container() {
  local name=$service.surge
  if create_container "$name" "${surge_flags[@]}" --restart=no && start_container "$name"; then
    find_service_containers
    if await_health "$name" started; then
      return 0
    fi
    log_error "the new version of $service is unhealthy (state: $(describe_state "${id_of[$name]}" "$health"))"
  else
    log_error "failed to start the new version of $service"
  fi
  show_log "$name" || true
  remove_surge_after_failure
  return 1
}

# Sets `surge_flags` and `surge_ports`. The container gets no aliases, because only the proxy is to find it. For
# --test, it gets no ports either.
find_surge_flags() {
  local flag kind copies port listen
  surge_flags=() surge_ports=()
  anonymous_mount_flags anonymous_volumes surge_flags
  for flag in "${plain_flags[@]}"; do
    if [[ ${options[mode]} == surge && $flag =~ ^--publish=[0-9.]*:([0-9]+):([0-9]+)/tcp$ ]]; then
      port=${BASH_REMATCH[1]} listen=${BASH_REMATCH[2]}
      find_free_port
      surge_ports+=("$port $listen $REPLY")
      flag=--publish=$address:$REPLY:$listen/tcp
    elif [[ $flag == --publish=* || $flag == --mac-address=* || $flag == --network-alias=* ]]; then
      continue
    elif [[ $flag == --mount=* ]]; then
      for kind in config secrets; do
        copies=${path_of[$kind]/<service>/$service}
        flag=${flag/"source=$copies"/"source=$copies.surge"}
      done
    fi
    surge_flags+=("$flag")
  done
}

# Returns in REPLY a port above the kernel's ephemeral range that nothing uses. dockerd listens on each port that it
# publishes.
find_free_port() {
  local port used
  used=$(ss --no-header --all --numeric --tcp && printf ':%s \n' "${surge_ports[@]##* }")
  for ((port = 61000; port < 65536; ++port)); do
    [[ $used == *":$port "* ]] || break
  done
  REPLY=$port
}

print_surge_rules() {
  local row listen surge_port
  for row in "${surge_ports[@]}"; do
    read -r _ listen surge_port <<<"$row"
    restrict "$address" tcp "$surge_port" "$listen" cluster
  done
  admit_own_containers "${surge_flags[@]}"
}

# report_surge_endpoints ID: reports where a proxy finds the container: "local:PORT=ADDRESS:PORT" for each port on the
# cluster's network, and the same with `host` for each published one.
report_surge_endpoints() {
  local network=herd-$first_name flag row
  local ip=${container[$1.ip.$network]-}
  local -a endpoints=()
  for flag in "${surge_flags[@]}"; do
    if [[ $flag =~ ^--(expose=|publish=.*:)([0-9]+)/tcp$ ]]; then
      endpoints+=("local:${BASH_REMATCH[2]}=$ip:${BASH_REMATCH[2]}")
    fi
  done
  for row in "${surge_ports[@]}"; do
    endpoints+=("host:${row%% *}=$address:${row##* }")
  done
  report_list endpoints "${endpoints[@]}"
}

# remove_surge [kill]: removes the surge container, its files and its rules, if they exist.
remove_surge() {
  if exists "$service.surge"; then
    # On an orderly stop, a database would add the writes of a test that is discarded to its archive.
    if [[ ${1-} != kill ]]; then
      change_container stop "$service.surge" || true
    fi
    remove_container --force --volumes "$service.surge" || die "$failed" "cannot remove $service.surge"
    find_service_containers
  fi
  remove_copies .surge
  drop_rules_of "$service.surge" || die "$failed" "failed to unload the rules of $service.surge"
}

# The failed command may have created a container that the table lacks.
remove_surge_after_failure() {
  read_service_containers
  remove_surge kill
}

# Implements --end-surge.
end_surge() {
  lock_service
  read_service_containers
  if exists "$service.surge"; then
    remove_surge ${options[kill]:+kill}
    flush_host
  else
    remove_surge # an interrupted run may have left its files
  fi
}

# --- Promoting ---

# Tests whether the service has a surge container that was created to be promoted.
has_promotable_surge() { exists "$service.surge" && inspect_role "$service.surge" && own_label "$REPLY" surge; }

# Sets `promoted_id` if the caller's surge container is what a replacement would create. The inputs must be staged.
choose_promotion() {
  local id=${id_of[$service.surge]-}
  [[ -n ${options[keep_surge]} ]] && ! has_two_containers && has_promotable_surge && is_running "$id" || return 0
  [[ ${container[$id.label.org.herdc.definition]-} == "$desired_description" ]] || return 0 # this covers the limits
  needs_no_replacement "$id" && ! is_restart_pending "$id" && keeps_mounted_files || return 0
  # Both containers have the same /etc/hosts, and only a start removes the lines that the previous one has added.
  ! has_added_names || return 0
  promoted_id=$id
  unstage_mounted_files
}

# demote ID: makes the container that this run has promoted the surge container again. It keeps running, because the
# proxies have no other server until the previous container is back. Fails for any other container.
demote() {
  [[ $1 == "$promoted_id" ]] && disable_restart "$service" || return 1
  rename_container "$service" "$service.surge"
}

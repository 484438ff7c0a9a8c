# shellcheck shell=bash
# --- Starting the new version first ---
#
# Two containers can share neither a name nor a published port. The new version therefore starts as SERVICE.surge, with
# its own ports and its own copies of the files. The caller sends the requests there while the service's container is
# replaced as usual, and then removes it.

keep_surge='' # set by --keep-surge
surge_ports=() # "PORT LISTEN SURGE_PORT" for each published TCP port

# Prints a port above the kernel's ephemeral range that nothing uses. dockerd listens on each port that it publishes.
free_port() {
  local port used
  used=$(ss --no-header --all --numeric --tcp && printf ':%s \n' "${surge_ports[@]##* }")
  for ((port = 61000; port < 65536; ++port)); do [[ $used == *":$port "* ]] || break; done
  echo "$port"
}

# Changes `flags` to those of the surge container, and sets `surge_ports`.
use_surge_flags() {
  local flag kind
  local -a changed=()
  for flag in "${flags[@]}"; do
    if [[ $flag =~ ^--publish=[0-9.]+:([0-9]+):([0-9]+)/tcp$ ]]; then
      surge_ports+=("${BASH_REMATCH[1]} ${BASH_REMATCH[2]} $(free_port)")
      flag=--publish=$address:${surge_ports[-1]##* }:${BASH_REMATCH[2]}/tcp
    elif [[ $flag == --publish=* || $flag == --mac-address=* ]]; then
      continue
    elif [[ $flag == --mount=* ]]; then
      for kind in config secrets; do flag=${flag/"source=$(input_dir "$kind")"/"source=$(input_dir "$kind").surge"}; done
    fi
    changed+=("$flag")
  done
  flags=("${changed[@]}")
}

restrict_surge_ports() {
  local row listen port
  for row in "${surge_ports[@]}"; do
    read -r _ listen port <<<"$row"
    restrict "$address tcp $port $listen" cluster
  done
}

# Reports where a proxy finds the surge container: "local:PORT=ADDRESS:PORT" for each private port, and the same with
# `host` for each published one.
report_endpoints() {
  local flag row ip
  local -a endpoints=()
  ip=$(docker container inspect --format "{{with index .NetworkSettings.Networks \"$cluster_network\"}}{{.IPAddress}}{{end}}" "$service.surge")
  for flag in "${flags[@]}"; do
    [[ ! $flag =~ ^--(expose=|publish=.*:)([0-9]+)/tcp$ ]] || endpoints+=("local:${BASH_REMATCH[2]}=$ip:${BASH_REMATCH[2]}")
  done
  for row in "${surge_ports[@]}"; do endpoints+=("host:${row%% *}=$address:${row##* }"); done
  report_list endpoints "${endpoints[@]}"
}

# Starts the surge container, unless no running container is about to stop, or that container has an anonymous volume.
surge() {
  local kind
  begin_changes
  remove_surge
  decide
  require_safe_start
  if [[ ($action == replace || $action == restart) && $live_state == running && ${#live_mounts[@]} == 0 ]]; then
    trap 'remove_surge; exit "$failed"' INT TERM HUP
    write_names keep
    prepare_network
    stage_inputs
    for kind in $(input_kinds); do mv -T -- "$(input_dir "$kind")".{next,surge}; done
    use_surge_flags
    ((${#surge_ports[@]} == 0)) || with_network_lock set_rules "$first_name.$service.surge" "$(restrict_surge_ports)" ||
      die "$could_not_run" "failed to load the firewall rules; the container was not changed"
    if ! { create "$service.surge" --restart=no && start_container "$service.surge" && await "$service.surge"; }; then
      log_error "the new version of $service is unhealthy (state: $(describe_state))"
      show_log "$service.surge" || true
      remove_surge
      die "$failed" "the existing container was not changed"
    fi
    log "the new version is healthy as $service.surge"
    report_endpoints
  fi
  print_report service "$service"
}

remove_surge() {
  local file
  file=$(service_rules_file "$service.surge")
  list_containers
  if exists "$service.surge"; then
    docker_quiet stop "$service.surge" || true
    docker_quiet rm --force --volumes "$service.surge" || die "$failed" "cannot remove $service.surge"
    list_containers
  fi
  remove_copies .surge
  [[ ! -e $file ]] || with_network_lock drop_rules "$file" "$file.old" || die "$failed" "failed to unload the rules of $service.surge"
}

end_surge() {
  acquire_lock "$first_name-$service"
  remove_surge
}

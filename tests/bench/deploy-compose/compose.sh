# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with deploy-compose.sh and its other parts
# Docker Compose over a shared SSH connection, with a health check. It has no proxy, so the client uses a published
# port. Without a registry, `docker save` and `docker load` transfer the image.

port_of[compose]=8000
compose=$("$harness/conda.sh" docker-compose)/docker-compose
compose_login=/root/compose-login # Docker's configuration, apart from that of herdc

prepare_compose() {
  on workstation install /dev/stdin /usr/bin/docker-compose <"$compose"
  printf '%s\n' "Host $(host_count=${#peer_hosts[@]} addresses_for compose | xargs)" \
    'ControlMaster auto' 'ControlPath /run/ssh-%h' 'ControlPersist 1' >>"$home/.ssh/config"
  on workstation docker --config "$compose_login" login --username ci --password-stdin "$registry_address" \
    <<<"$registry_password" &>"$WORK/compose.log" || fail "cannot log in to the registry: $(<"$WORK/compose.log")"
  versions+=("Docker Compose $(compose_version)")
}

# The build of conda-forge calls itself `dev`.
compose_version() {
  jq --raw-output .version "${compose%/bin/*}"/conda-meta/docker-compose-*.json 2>/dev/null ||
    "$compose" version --short
}

# Ends the connections of the previous run, so that each run has to open its own.
close_shared_connections() {
  # shellcheck disable=SC2016 # expanded by the shell on the workstation
  on workstation sh -c 'for socket in /run/ssh-*; do ssh -S "$socket" -O exit host; done' &>/dev/null || true
}

compose_image() { echo "${has_registry:+$registry_address/}compose:$version"; }

write_compose_project() {
  local name
  write_context compose "$home/compose"
  {
    echo 'services: {'
    for name in "${services[@]}"; do
      cat <<END
  $name: { image: "$(compose_image)", init: true, mem_limit: 32m, cpus: 0.5, environment: { SETTING: $setting },
    ports: [${is_routed:+\"${port_of[compose]}:8080\"}],
    healthcheck: { test: [CMD, /busybox, wget, -q, --spider, "http://127.0.0.1:8080/"],
      interval: 1h, start_period: 30s, start_interval: 1s } },
END
    done
    echo '  }'
  } >"$home/compose.yaml"
}

# in_compose_shell SCRIPT
in_compose_shell() { on workstation env DOCKER_CONFIG="$compose_login" DOCKER_BUILDKIT=1 bash -eo pipefail -c "$1"; }

# compose_on ADDRESS: runs the part of `run_compose` for one host.
compose_on() {
  local command="docker-compose --host ssh://$1 --file ~/compose.yaml"
  if [[ $compose_action == status ]]; then
    in_compose_shell "$command ps"
  elif ((${#services[@]} == 0)); then
    in_compose_shell "$command down --remove-orphans"
  else
    in_compose_shell "${transfer:+$transfer ssh $1 docker load;} $command up --detach --wait --remove-orphans"
  fi
}

# run_compose ACTION
run_compose() {
  local compose_action=$1 transfer='' addresses first
  if [[ $1 == first || $1 == image ]]; then
    in_compose_shell "docker build --tag $(compose_image) ~/compose ${has_registry:+; docker push $(compose_image)}"
    if [[ -z $has_registry ]]; then transfer="docker save $(compose_image) |"; fi
  fi
  mapfile -t addresses < <(addresses_for compose)
  for ((first = 0; first < host_count; first += batch_size)); do
    for_each_at_once compose_on "${addresses[@]:first:batch_size}"
  done
}

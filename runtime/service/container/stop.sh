# shellcheck shell=bash
# Keeping a service stopped, for `herdc stop`. Without a restart policy, Docker does not start its containers, and a
# marker file makes every version of the service's script refuse to, until one is run with --start.
import common/messages common/paths docker/containers host/records service/container/containers service/container/lock
import service/container/options service/container/settings

is_kept_stopped() { [[ -e ${path_of[kept_stopped]/<service>/$service} ]]; }

# Implements --stop. The marker file comes first, so that no reboot undoes a part of it.
keep_stopped() {
  local role
  lock_service
  read_service_containers
  if ! exists "$service" && ! exists "$service.prev"; then
    die "$could_not_run" "$service has no container on this host"
  fi
  write_record "${path_of[kept_stopped]/<service>/$service}"

  for role in "${!id_of[@]}"; do # an unfinished update has several
    is_managed "${id_of[$role]}" || continue
    { disable_restart "${id_of[$role]}" && change_container stop "${id_of[$role]}"; } ||
      die "$failed" "failed to stop $role"
  done
  log "stopped"
}

# Exits if the service must stay stopped. At boot, that is no failure.
refuse_if_kept_stopped() {
  local word
  [[ -z ${options[start]} ]] && is_kept_stopped || return 0
  if [[ -n ${HERD_BOOT-} ]]; then
    log "skipped, because it was stopped on request"
    exit "$converged"
  fi
  word=$(quoted "$service")
  die "$could_not_run" "$service was stopped on request; $(advice 'pass --start' \
    "run \`herdc start $word\` or \`herdc deploy --start $word\`, or deploy other services with --only")"
}

forget_stop() { update_record "${path_of[kept_stopped]/<service>/$service}"; }

# shellcheck shell=bash
# The other hosts of the service. A member of an ensemble cannot become healthy while too many of them are down.
import common/this_host common/waiting service/container/options service/container/phase service/container/settings

# The results of is_waiting_for_peers.
reachable_count=0 # including this host
missing_peers=()

# Tests whether another host of the service is unreachable. Once this run has disturbed a running container, that is an
# excuse only for a service with a gate; any other unhealthy container is rolled back.
is_waiting_for_peers() {
  local peer
  reachable_count=0 missing_peers=()
  [[ -n $ready_port ]] || return 1
  if has_disturbed_service && ! has_gate; then
    return 1
  fi

  for peer in "${hosts[@]}"; do
    if accepts_connection 2 "$(address_of "$peer")" "$ready_port"; then
      reachable_count=$((reachable_count + 1))
    elif [[ $peer != "$host" ]]; then
      missing_peers+=("$peer")
    fi
  done
  ((${#missing_peers[@]} > 0))
}

# Tests whether other hosts may be the reason why the container is not healthy.
may_lack_peers() { is_waiting_for_peers || [[ -n ${options[lacks_quorum]} ]]; }

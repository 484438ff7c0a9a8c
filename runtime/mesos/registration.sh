# shellcheck shell=bash
# The agent's registration with the masters.
#
# The agent's own /health and its metric `slave/registered` report success even if no master has accepted it, so only
# the leading master's list counts. Source: ClusterD 1.11.0-0.9.0, src/slave/slave.hpp and src/master/http.cpp.
import agent/address agent/services agent/values common/untrusted mesos/differences mesos/logins mesos/values

registration_seconds=120

set_registration_seconds() { registration_seconds=$1; }

# Prints the agent's login as a configuration of curl. A pipe keeps it out of the process list.
print_login() {
  if [[ -n $masters_login ]]; then
    echo "header = \"Authorization: Basic $(printf %s "$masters_login" | base64 --wrap=0)\""
  fi
}

# Prints `registered`, `unlisted`, `no leader`, or `unknown` if the list cannot be read. A master that is not the leader
# responds with a redirect.
registration() {
  local endpoint answer id
  local pid="slave(1)@${desired[advertise_ip]-$ip}:${desired[advertise_port]-${desired[port]-5051}}"
  if ((registration_seconds == 0)) || ! jq --version &>/dev/null; then
    echo unknown && return
  fi
  id=$(readlink "$(checkpoint)") || true
  for endpoint in "${master_endpoints[@]}"; do
    answer=$(curl --silent --noproxy '*' --connect-timeout 2 --max-time 10 --write-out '\n%{http_code}' \
      --config <(print_login) "http://$endpoint/master/slaves" 9>&- | head -c "$((max_download_kib << 10))") || continue
    case ${answer##*$'\n'} in
      401 | 403 | 404) echo unknown && return ;; # the masters require another login, or are older than Mesos 0.22
      200)
        # An agent that an operator is draining is connected, but not active.
        jq --raw-output --arg pid "$pid" --arg id "${id##*/}" \
          'if any(.slaves[]; .pid == $pid and (.active or (.deactivated and .id == $id)))
            then "registered" else "unlisted" end' <<<"${answer%$'\n'*}" 2>/dev/null && return
        ;;
    esac
  done
  echo 'no leader'
}

registered='' # the last result of `registration`

read_registration() { registered=$(registration); }
forget_registration() { registered=''; }

await_registration() {
  local deadline=$((SECONDS + registration_seconds))
  until registered=$(registration) && [[ $registered == registered || $registered == unknown ]]; do
    is_active "$program" && ((SECONDS < deadline)) || return 1
    sleep 1 9>&-
  done
}

registration_problem() {
  case $registered in
    unlisted) echo "the leading master does not list $program as active" ;;
    'no leader') echo "no leading master responds at ${master_endpoints[*]}" ;;
  esac
}

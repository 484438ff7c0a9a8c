# shellcheck shell=bash
# Making the firewall and the tunnel agree with the files of files.sh, and moving between their stages. All functions
# need read_tunnel.
import common/files common/paths encryption/connections encryption/files encryption/rules host/firewall host/ownership

readonly tunnel_program=$tunnel_directory/tunnel
readonly tunnel_source=${runtime_files['encryption/tunnel.sh']}
readonly tunnel_unit=herd-wireguard.service
readonly early_firewall_unit=herd-firewall.service

# Returns in REPLY the name of this deployment's rules in the firewall. No service has it.
encryption_rules_name() { REPLY=$first_name.encryption.host; }

# Tests whether the rules and the routes are loaded. Only root can list them.
is_tunnel_current() {
  encryption_rules_name
  has_contents "$firewall_directory/$REPLY.rules" "$(print_encryption_rules)" || return 1
  tunnel_file routes
  has_contents "$REPLY" "$(print_tunnel_routes)" && has_contents "$tunnel_program" "$tunnel_source" || return 1
  firewall_is_active && { ((EUID != 0)) || bash "$tunnel_program" check; }
}

# apply_tunnel [RULES]: loads the rules and the routes of the present stage, with further firewall RULES.
apply_tunnel() {
  local rules
  rules=$(print_encryption_rules && echo "${1-}") || return
  encryption_rules_name
  with_network_lock replace_rules "$REPLY" "$rules" || return
  tunnel_file routes
  write_durably "$REPLY" 0644 "$(print_tunnel_routes)" || return
  write_durably "$tunnel_program" 0755 "$tunnel_source" && start_tunnel
}

# The unit must own wireguard-go, which would otherwise end with the SSH session.
start_tunnel() {
  if has_systemd && ! ip link show dev "$tunnel_interface" &>/dev/null && ! systemctl restart "$tunnel_unit"; then
    journalctl --unit "$tunnel_unit" --lines 8 --output cat >&2
    return 1
  fi
  with_network_lock bash "$tunnel_program" start
}

# set_stage listening|routed|enforced: the routes change on entering or leaving `listening`; see connections.sh.
set_stage() {
  local stage=$1 transition=''
  if [[ $stage != "$tunnel_stage" && ($stage == listening || $tunnel_stage == listening) ]]; then
    transition=$(print_transition_rules)
    apply_tunnel "$transition" && detach_connections || return
  fi
  tunnel_file stage
  write_durably "$REPLY" 0644 "$stage" && read_tunnel && apply_tunnel "$transition" || return
  if [[ -n $transition ]]; then
    apply_tunnel
  fi
}

# Removes this deployment from the tunnel. Without another one, it also deletes the tunnel and the private key.
remove_tunnel() {
  local unit
  encryption_rules_name
  with_network_lock drop_rules "$firewall_directory/$REPLY".rules* || return
  if is_tunnel_shared; then
    rm -f -- "$tunnel_directory/$first_name.routes"
    store_peers '' && start_tunnel && rm -f -- "$tunnel_directory/$first_name".{stage,conf,peers}
    return
  fi

  if has_systemd; then
    for unit in "$tunnel_unit" "$early_firewall_unit"; do
      [[ ! -e $unit_directory/$unit ]] || systemctl disable --quiet --now "$unit" || return
      rm -f -- "$unit_directory/$unit"
    done
    systemctl daemon-reload || return
  fi
  bash --norc -c "$tunnel_source" encryption/tunnel.sh remove || return
  rm -f -- "$tunnel_directory/$first_name.stage" && rm -rf -- "$tunnel_directory"
}

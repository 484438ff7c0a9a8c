#!/bin/bash
# Loads herdc's firewall rules from the files in /etc/herd/firewall. With --list, prints the loaded rules instead.
#
# This is a program, not a module: firewall.sh runs it, and installs a copy that dockerd runs before each start. If that
# fails, dockerd does not start any container.
#
# Each line of a file is "4 RULE" or "6 RULE", by IP version, or "@DEPLOYMENT MATCH", which admits that cluster's hosts.
set -uo pipefail
export LC_ALL=C PATH=${PATH:+$PATH:}/usr/sbin:/usr/bin:/sbin:/bin

readonly rules_directory=${HERD_ROOT-}/etc/herd/firewall
readonly loaded_file=${HERD_ROOT-}/run/herd/firewall.loaded

# Replaces each line `@DEPLOYMENT MATCH` with a rule for each address that prepare.sh has written to /etc/hosts. A
# deployment runs prepare.sh first, so a new host is admitted before any of its services needs a port of another host.
expand_clients() {
  awk -v hosts_file="${HERD_ROOT-}/etc/hosts" '
    BEGIN {
      while ((getline < hosts_file) > 0)
        if (/^# herd (begin|end) /) block = $3 == "begin" ? "@" $4 : ""
        else if (block != "" && $1 ~ /^[0-9.]+$/) addresses[block] = addresses[block] " " $1 "/32"
    }
    function emit(rule) { if (!seen[rule]++) print rule }
    !/^@/ { emit($0); next }
    {
      count = split(addresses[$1], list, " ")
      $1 = 4
      for (i = 1; i <= count; ++i) emit($0 " -s " list[i] " -j RETURN")
    }'
}

# load_chains iptables|ip6tables RULES: replaces both chains atomically, and makes sure that packets reach them.
load_chains() {
  local program=$1 rules=$2 chain jump
  local -a jumps=(INPUT:HERD-INPUT)
  if [[ -z $rules ]] && ! "$program" --wait -S HERD-INPUT &>/dev/null; then
    return 0
  fi
  {
    printf '%s\n' '*filter' ':HERD-INPUT - [0:0]' ':HERD-FORWARD - [0:0]'
    for chain in HERD-INPUT HERD-FORWARD; do
      echo "-A $chain -m conntrack --ctstate ESTABLISHED,RELATED -j RETURN"
    done
    printf '%s\n' "$rules" COMMIT
  } | "$program-restore" --wait --noflush || return

  if [[ $program == iptables ]]; then
    # At boot dockerd has not created its chain yet. It keeps an existing one.
    iptables --wait -S DOCKER-USER &>/dev/null || iptables --wait -N DOCKER-USER || return
    jumps+=(DOCKER-USER:HERD-FORWARD FORWARD:DOCKER-USER)
  fi
  for jump in "${jumps[@]}"; do
    if ! "$program" --wait -C "${jump%:*}" -j "${jump#*:}" 2>/dev/null; then
      "$program" --wait -I "${jump%:*}" -j "${jump#*:}" || return
    fi
  done
}

# Prints the loaded rules and the jumps that lead to them, in an order that a restart of dockerd does not change.
list_chains() {
  iptables --wait -S 2>/dev/null | grep -E 'HERD-(INPUT|FORWARD)|-j DOCKER-USER$' | sort --stable -k 2,2 || true
  ip6tables --wait -S 2>/dev/null | grep HERD-INPUT || true
}

load_rules() {
  local rules
  rules=$(find "$rules_directory" -name '*.rules*' -print0 | sort -z | xargs -0 -r cat | expand_clients) || return
  load_chains iptables "$(sed -n 's/^4 //p' <<<"$rules")" || return
  if [[ -e /proc/net/if_inet6 ]]; then
    load_chains ip6tables "$(sed -n 's/^6 //p' <<<"$rules")" || return
  fi
  mkdir -p "${loaded_file%/*}" && list_chains >"$loaded_file"
}

if [[ ${1-} == --list ]]; then
  list_chains
else
  load_rules
fi

#!/bin/bash
# Loads herdc's firewall rules from the files in /etc/herd/firewall. With --list, prints the loaded rules instead.
#
# This is a program, not a module: firewall.sh runs it, and installs a copy that dockerd runs before each start. If that
# fails, dockerd does not start any container.
#
# Each line of a file is "4 RULE" or "6 RULE", by IP version, or "@DEPLOYMENT MATCH", which admits that cluster's hosts.
# A rule of the isolation or of the encryption is "PROGRAM/TABLE RULE". It names chains that match `table_chains`.
set -uo pipefail
export LC_ALL=C PATH=${PATH:+$PATH:}/usr/sbin:/usr/bin:/sbin:/bin

readonly rules_directory=${HERD_ROOT-}/etc/herd/firewall
readonly loaded_file=${HERD_ROOT-}/run/herd/firewall.loaded
readonly bridge_settings=${HERD_ROOT-}/proc/sys/net/bridge

# The tables are loaded in this order, so that the allowed packets are marked before any is refused. If the last one,
# iptables/mangle, has none of the `table_chains`, the others are not examined.
readonly tables=({ebtables,iptables}/nat {ip6tables,iptables}/{security,filter,mangle})
readonly table_chains='HERD-(ISO|ENC)[^ ]*'

# Replaces each line `@DEPLOYMENT MATCH` with a rule for each address that prepare.sh has written to /etc/hosts. A
# deployment runs prepare.sh first, so a new host is admitted before any of its services needs a port of another host.
#
# A line `@DEPLOYMENT MATCH -s BLOCK -j RETURN` has the hosts at the time when its service was deployed. If /etc/hosts
# has the cluster, it admits only the retired ones among them, which may still have to hand their work over. So a host
# that is deleted from the source loses its access at once, even to a service that is not deployed again.
expand_clients() {
  awk -v hosts_file="${HERD_ROOT-}/etc/hosts" '
    BEGIN {
      while ((getline < hosts_file) > 0)
        if (/^# herd (begin|end) /) block = $3 == "begin" ? "@" $4 : ""
        else if (block != "" && $1 ~ /^[0-9.]+$/) addresses[block] = addresses[block] " " $1 "/32"
        else if (block != "" && /^# retired [0-9.]+$/) retired[block] = retired[block] " " $3
    }
    function emit(rule) { if (!seen[rule]++) print rule }
    function network(address, bits,    part) {
      split(address, part, "[./]")
      return int((((part[1] * 256 + part[2]) * 256 + part[3]) * 256 + part[4]) / 2 ^ (32 - bits))
    }
    !/^@/ { emit($0); next }
    $NF == "RETURN" {
      cluster = $1
      cidr = $(NF - 2)
      prefix = substr(cidr, index(cidr, "/") + 1)
      $1 = 4
      if (addresses[cluster] == "") emit($0)
      count = split(retired[cluster], list, " ")
      for (i = 1; i <= count; ++i) {
        $(NF - 2) = list[i] "/32"
        if (network(list[i], prefix) == network(cidr, prefix)) emit($0)
      }
      next
    }
    {
      count = split(addresses[$1], list, " ")
      $1 = 4
      for (i = 1; i <= count; ++i) emit($0 " -s " list[i] " -j RETURN")
    }'
}

# load_local_chain RULES: replaces the chain that admits this host's containers, and puts it first, atomically.
load_local_chain() {
  local rules=$1 present
  present=$(iptables --wait -t filter -S INPUT 2>/dev/null)
  [[ -n $rules || $present == *HERD-LOCAL* ]] || return 0
  {
    printf '%s\n' '*filter' ':HERD-LOCAL - [0:0]'
    sed -nE 's/^-A (INPUT -j HERD-LOCAL)$/-D \1/p' <<<"$present"
    printf '%s\n' '-I INPUT -j HERD-LOCAL' "$rules" COMMIT
  } | iptables-restore --wait --noflush
}

# load_chains iptables|ip6tables RULES: replaces HERD-INPUT and HERD-FORWARD, and puts them first, atomically.
load_chains() {
  local program=$1 rules=$2 present hook
  present=$("$program" --wait -t mangle -S 2>/dev/null)
  if [[ -n $rules || $present == *HERD-INPUT* ]]; then
    {
      printf '%s\n' '*mangle' ':HERD-INPUT - [0:0]' ':HERD-FORWARD - [0:0]'
      sed -nE 's/^-A ((INPUT|FORWARD) -j HERD-(INPUT|FORWARD))$/-D \1/p' <<<"$present"
      for hook in INPUT FORWARD; do
        echo "-I $hook -j HERD-$hook"
        echo "-A HERD-$hook -m conntrack --ctstate ESTABLISHED,RELATED -j RETURN"
      done
      printf '%s\n' "$rules" COMMIT
    } | "$program-restore" --wait --noflush
  fi
}

# list_table PROGRAM/TABLE: prints its chains as "-N CHAIN", and its rules.
list_table() {
  if [[ $1 == ebtables/* ]]; then
    ebtables-nft-save -t "${1#*/}" | sed -E 's/^:([^ ]+).*/-N \1/'
  else
    "${1%/*}" --wait -t "${1#*/}" -S
  fi 2>/dev/null
}

# load_table PROGRAM/TABLE RULES: replaces the `table_chains` and the jumps to them, atomically.
load_table() {
  local table=$1 rules=$2 present wanted policy='- [0:0]'
  local -a restore=("${table%/*}-restore" --wait)
  present=$(list_table "$table")
  [[ $rules$present =~ $table_chains ]] || return 0
  if [[ $table == ebtables/* ]]; then
    restore=(ebtables-nft-restore) policy=RETURN
  fi
  wanted=$(grep -oE "$table_chains" <<<"$rules" | sort -u)
  {
    echo "*${table#*/}"
    if [[ $rules == *DOCKER-USER* && $present != *'-N DOCKER-USER'* ]]; then # at boot
      echo ":DOCKER-USER $policy"
    fi
    grep -oE "$table_chains" <<<"$rules $present" | sort -u | sed "s/.*/:& $policy/" # this creates or empties them
    sed -nE "/^-A HERD-/!s/^-A ([A-Z-]+ -j $table_chains)\$/-D \\1/p" <<<"$present"
    sed -nE "s/^-N ($table_chains)/\\1/p" <<<"$present" | grep -vxF -e "${wanted:-none}" | sed 's/^/-X /'
    printf '%s\n' ${rules:+"$rules"} COMMIT
  } | "${restore[@]}" --noflush
}

# load_tables RULES
load_tables() {
  local rules=$1 table
  if [[ $rules == *' -j HERD-ISO'* ]]; then
    # Otherwise iptables sees no packet between the containers of a network. Docker 28 no longer sets this.
    [[ -d $bridge_settings ]] || modprobe br_netfilter || return
    tee "$bridge_settings"/bridge-nf-call-{iptables,ip6tables} <<<1 >/dev/null || return
  elif [[ ! $rules$(list_table iptables/mangle) =~ $table_chains ]]; then
    return 0
  fi
  for table in "${tables[@]}"; do
    if [[ $table != ip6tables/* || -e /proc/net/if_inet6 ]]; then
      load_table "$table" "$(sed -n "s|^$table ||p" <<<"$rules")" || return
    fi
  done
}

# list_tables MANGLE: the argument is the listing of iptables/mangle.
list_tables() {
  local mangle=$1 table
  [[ $mangle =~ $table_chains ]] || return 0
  if [[ $mangle == *HERD-ISO* ]]; then
    grep -H . "$bridge_settings"/bridge-nf-call-{iptables,ip6tables}
  fi
  if [[ $mangle == *HERD-ENC* ]]; then # a rule before its jumps could accept cleartext
    grep -m 1 '^-A PREROUTING ' <<<"$mangle"
    grep -m 1 '^-A POSTROUTING ' <<<"$mangle"
  fi
  for table in "${tables[@]}"; do
    list_table "$table" | sed -nE "/^-A .*$table_chains/s|^|$table |p"
  done
}

# Prints the loaded rules, the jumps that lead to them, and each earlier rule that may keep a packet from them.
list_chains() {
  local program
  local -A mangle=()
  for program in iptables ip6tables; do
    mangle[$program]=$(exec "$program" --wait -t mangle -S 2>/dev/null)
    [[ ${mangle[$program]} == *'-A '* ]] || continue
    awk -v program="$program" '
      { gsub(/"([^"\\]|\\.)*"/, "") } # comments
      $1 != "-A" { next }
      $0 == "-A " $2 " -j HERD-" $2 { is_reached[$2]; print program, $0; next }
      $2 ~ /^HERD-/ { print program, $0 }
      $2 !~ /^(INPUT|FORWARD)$/ || $2 in is_reached { next }
      / -[jg] / && !/ -j (CONNMARK|DROP|DSCP|LOG|MARK|NFLOG|TCPMSS|TOS|TTL)( |$)/ { print program, $0 }' \
      <<<"${mangle[$program]}"
  done
  iptables --wait -t filter -S 2>/dev/null | grep -E '^-A (HERD-LOCAL |INPUT -j HERD-LOCAL$)'
  list_tables "${mangle[iptables]}"
  return 0
}

load_rules() {
  local rules
  rules=$(find "$rules_directory" -name '*.rules*' -print0 | sort -z | xargs -0 -r cat | expand_clients) || return
  load_chains iptables "$(sed -n '/HERD-LOCAL/!s/^4 //p' <<<"$rules")" || return
  load_local_chain "$(sed -n '/HERD-LOCAL/s/^4 //p' <<<"$rules")" || return
  if [[ -e /proc/net/if_inet6 ]]; then
    load_chains ip6tables "$(sed -n 's/^6 //p' <<<"$rules")" || return
  fi
  if ! load_tables "$rules"; then
    # The network starts even so, and a failure of the isolation at boot must not open the host to cleartext.
    if [[ ! $(list_table iptables/mangle) =~ $table_chains ]]; then
      load_tables "$(grep HERD-ENC <<<"$rules")"
    fi
    return 1
  fi
  install -d -m 0750 -- "${loaded_file%/*}" || return # as make_run_directory in common/paths.sh does
  chown -- :docker "${loaded_file%/*}" 2>/dev/null || true
  list_chains >"$loaded_file"
}

if [[ ${1-} == --list ]]; then
  list_chains
else
  load_rules
fi

# shellcheck shell=bash
# Reporting the connections that the service's container has tried, but that its source does not reference.
import common/blocks common/outcomes common/paths common/this_host docker/containers host/addresses host/firewall
import host/inventory host/isolation host/ownership service/container/settings

readonly max_reported_connections=20 # for each protocol; an intruder may scan all ports

# Reports each of them with the line that would allow it. Only root can read the kernel's tables.
report_unreferenced_connections() {
  local table ip port
  local -a tables
  [[ -n $is_isolated ]] || return 0
  load_isolation
  load_reported_addresses
  mapfile -t tables < <(grep -osE 'herd-[0-9a-f]+-(tcp|udp)' "$firewall_directory/$first_name.$service.access.rules")
  for table in "${tables[@]}"; do
    # A line is "SECONDS_LEFT 0.0.0.0:0->ADDRESS:PORT ...". Source: dl_seq_real_show in Linux's xt_hashlimit.c.
    while IFS=: read -r ip port; do
      report_connection "${table##*-}" "$ip" "$port"
    done < <(sort -rn "$system_root/proc/net/ipt_hashlimit/$table" 2>/dev/null |
      sed -En "1,${max_reported_connections}s/.*->([0-9.]+:[0-9]+) .*/\\1/p" | sort -V)
  done
}

# report_connection PROTOCOL ADDRESS PORT
report_connection() {
  local protocol=$1 ip=$2 port=$3 target=$2 hint='no service has this address'
  if service_with_address "$ip" || service_on_host_port "$protocol" "$ip" "$port"; then
    target=$REPLY
    hint=${link_of[$target]:+links = [${link_of[$target]}]}
  elif is_cluster_address "$ip"; then
    hint="host_links = [$port]"
  elif is_link_local "$ip" || [[ " ${reported_addresses[*]} " == *" $ip "* ]]; then
    hint="host_links = [\"$ip:$port\"]"
  fi
  if [[ $protocol == udp ]]; then
    port+=/udp
  fi
  report_note "$service" connection "$target:$port" "${hint:-it accepts no connections}"
}

# service_with_address ADDRESS: returns in REPLY the service whose container has this address now. Fails if none has.
service_with_address() {
  local id entry
  inspect_containers "${!service_of[@]}" 2>/dev/null || true
  for id in "${!service_of[@]}"; do
    for entry in ${container[$id.networks]-}; do
      if [[ ${container[$id.ip.${entry%=*}]} == "$1" ]]; then
        REPLY=${service_of[$id]}
        return 0
      fi
    done
  done
  return 1
}

# service_on_host_port PROTOCOL ADDRESS PORT: returns in REPLY the service that has this port of a host. Fails if none
# has.
service_on_host_port() {
  local wanted=$1 ip=$2 port=$3 name protocol ports place
  for name in "${!sockets_of[@]}"; do
    [[ -n ${link_of[${name%:*}]-} ]] || continue
    while read -r protocol ports place; do
      if [[ $protocol == "$wanted" ]] && ((${ports%:*} <= port && port <= ${ports#*:})) && is_at "$ip" "$place"; then
        REPLY=${name%:*}
        return 0
      fi
    done <<<"${sockets_of[$name]}"
  done
  return 1
}

# is_at ADDRESS PLACE: tests whether a PLACE of a destination includes an address of a host.
is_at() {
  case $2 in
    container:*) return 1 ;;
    local:*) has_address "$1" && is_host_at "$host" "$2" ;;
    *) is_in_blocks "$1" "$2" ;;
  esac
}

# is_cluster_address ADDRESS
is_cluster_address() { is_in_blocks "$1" "${isolated_blocks[@]}" || has_address "$1"; }

# Creates a server state file from the route table (first file) and a dump of `show servers state` (second file).
#
# - A static server is kept only if its address is unchanged, because the state file would override the configured port.
#   For the same reason, the check port and the use of TLS are taken from the configuration.
# - A server with a DNS name keeps the address that it has. Otherwise, it starts with the one in the file `resolved`.
#   So does one with the name of a container, unless that file shows that the container has been replaced.
# - A slot (`server-template`) is kept if it has an address.
# - If a backend would have only empty slots, because its route has moved to another app, port or scheduler, they take
#   over its previous servers, which serve until the refresher replaces them. Such groups of slots are written to the
#   file `handover`.
# - A static server is up before its first check. A backend that has some, and loses a server that was in use, is
#   written to the file `unproven`.
# - An unseen server of a leader-only backend starts as down, so that it receives no requests before its first check.
# - A server on a host in the file `drained` is in maintenance, unless its backend selects the members with one role.
# - A check that a deployment has disabled, because the route was about to change, is enabled again.
#
# fresh is "yes" on a cold start. Only the slots are kept then.

BEGIN {
  if (drained != "") while ((getline name < drained) > 0) is_drained[name]
  if (resolved != "") while ((getline < resolved) > 0) address_of[$1] = $2
}

FNR == 1 { ++file }

# A row of the table is "KIND BACKEND[/NAME] FIELD=VALUE...".
file == 1 {
  split($2, key, "/")
  backend = key[1]
  server = key[1] SUBSEP key[2]
  split("", field)
  for (i = 3; i <= NF; ++i) field[substr($i, 1, index($i, "=") - 1)] = substr($i, index($i, "=") + 1)
}
file == 1 && $1 == "route" {
  if ("starts_down" in field) leader[backend] = 1
  if ("selects_role" in field) selects_role[backend] = 1
}
file == 1 && $1 == "server" {
  order[++count] = server
  address[server] = field["address"]
  weight[server] = "weight" in field ? field["weight"] : 1
  if ("follows_dns" in field || "private" in field) has_name[server] = 1
  if ("private" in field) is_container[server] = 1
  if ("host" in field && field["host"] in is_drained) is_on_drained_host[server] = 1
}
file == 1 && $1 == "slots" { slots[server] = field["count"] + 0 }
file == 1 && ($1 == "server" || $1 == "slots") {
  tls[server] = "tls" in field
  check_port[server] = field["check_port"]
  if (field["weight"] == "0") unused[server] = 1
  else if ($1 == "server") serves[backend] = has_static[backend] = 1
  else if (!(backend in heir)) heir[backend] = key[2]
}
file == 1 { next }

# Keeps the current line, for the server or template `name`. The check port 9 is a placeholder that the refresher sets.
function keep(name) {
  if ($14 == 2) $14 = 6
  $21 = tls[$2, name] + 0
  if (check_port[$2, name] != 9) $22 = check_port[$2, name] + 0
  lines[++total] = $0
}

# Tests whether the server of the current line receives requests. In srv_admin_state, bit 1 is forced maintenance, bit 4
# is `disabled` in the configuration, and bit 8 is forced drain.
function is_serving() { return $6 == 2 && ($7 == 0 || $7 == 4) }

/^[0-9]+ / && NF >= 24 && $8 > 0 && is_serving() { previous[++previous_count] = $0 }

/^[0-9]+ / && NF >= 24 && $4 ~ /(^|\.)task[0-9]+$/ && !(($2, $4) in address) {
  if ($5 == "-" || $7 % 2) next
  $18 = "-"
  prefix = $4
  sub(/[0-9]+$/, "", prefix)
  if ((($2, prefix) in slots) && substr($4, length(prefix) + 1) + 0 <= slots[$2, prefix]) {
    taken[$2, $4] = 1
    if (is_serving() && !(($2, prefix) in unused)) serves[$2] = 1
    keep(prefix)
  }
  next
}

# Tests whether the server of the current line has the configured address. Bit 32 of srv_admin_state means that its name
# did not resolve.
function has_configured_address() {
  if (!(($2, $4) in has_name)) return address[$2, $4] == $5 ":" $19
  if (($2, $4) in is_container && $18 in address_of && address_of[$18] != $5) return 0
  return address[$2, $4] == $18 ":" $19 && $5 != "-" && int($7 / 32) % 2 == 0
}

/^[0-9]+ / && NF >= 24 && fresh == "" && has_configured_address() {
  seen[$2, $4] = 1
  keep($4)
}

# Moves the server of the current line to a free slot. Half of the slots stay free for the new tasks.
function adopt(prefix) {
  do $4 = prefix (++last_slot[$2]); while (($2, $4) in taken)
  if (2 * last_slot[$2] > slots[$2, prefix] + 1) return
  $7 = 4
  $18 = "-"
  if ($22 == 0) $22 = $19
  keep(prefix)
  if (!adopted[$2]++) print $2 "/" prefix >handover
}

# Tests whether the server of the current line can still receive requests in the new configuration.
function remains(    prefix) {
  if (($2, $4) in seen) return !(($2, $4) in unused)
  prefix = $4
  sub(/[0-9]+$/, "", prefix)
  return (($2, $4) in taken) && !(($2, prefix) in unused)
}

END {
  printf "" >handover
  printf "" >unproven
  for (i = 1; i <= previous_count; ++i) {
    $0 = previous[i]
    if (fresh == "" && ($2 in has_static) && !remains() && !reported[$2]++) print $2 >unproven
    if (($2 in heir) && !($2 in serves)) adopt(heir[$2])
  }
  print 1
  print "# be_id be_name srv_id srv_name srv_addr srv_op_state srv_admin_state srv_uweight srv_iweight" \
    " srv_time_since_last_change srv_check_status srv_check_result srv_check_health srv_check_state srv_agent_state" \
    " bk_f_forced_id srv_f_forced_id srv_fqdn srv_port srvrecord srv_use_ssl srv_check_port srv_check_addr" \
    " srv_agent_addr srv_agent_port"
  for (i = 1; i <= total; ++i) print lines[i]
  for (i = 1; i <= count; ++i) {
    split(order[i], part, SUBSEP)
    split(address[order[i]], place, ":")
    is_in_maintenance = (order[i] in is_on_drained_host) && !(part[1] in selects_role)
    if (order[i] in has_name) place[1] = address_of[place[1]]
    if (order[i] in seen || place[1] !~ /^[0-9.]+$/) continue
    # The columns from srv_op_state to srv_check_health.
    if (part[1] in leader) state = "0 0 1 1 0 8 2 0"
    else if (is_in_maintenance) state = "0 1 1 1 0 8 2 0"
    else if (order[i] in has_name) state = sprintf("2 0 %d %d 0 1 0 1", weight[order[i]], weight[order[i]])
    else continue
    printf "0 %s 0 %s %s %s 6 0 0 0 - %s - %d %d - - 0\n", part[1], part[2], place[1], state, place[2], tls[order[i]],
      check_port[order[i]]
  }
}

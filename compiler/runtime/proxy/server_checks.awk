# Prints the CHECK of each server whose `state` is `up` or `down`; see checks.sh. The input is the configuration of a
# proxy, and then its response to `show servers state`.
#
# The result of such a check replaces that of HAProxy, so a backend is omitted if any setting could make the two differ,
# such as TLS, credentials, an expected string, a `rise` above 1, or a raw line.

# --- The configuration ---

FNR == NR {
  gsub(/'/, "")
  if (/^[a-z]/) section = ($1 == "backend" ? $2 : "section " $1)

  if (/^  http-check send meth GET uri [^ "\\]+ ver HTTP\/1.1 hdr Host [^ "\\%]+$/ && !(section in request)) {
    request[section] = $6 " " $11
  } else if (/^  http-check expect status [-0-9,]+$/ && !(section in statuses)) {
    statuses[section] = $4
  } else if (/^  option httpchk$/ && section != "section defaults") {
    is_http[section]
  } else if ($1 ~ /^(default-)?server(-template)?$/) {
    if (/ rise ([02-9]|1[0-9])/ || !has_plain_options()) is_special[section]
  } else if ($1 != "#" && ($1 " " $2) ~ /chk|check|^source / && $0 != "  timeout check 10s") {
    is_special[section]
  }
  next
}

# Tests whether each option of a server leaves the request of its check as it is.
function has_plain_options(    i) {
  for (i = ($1 == "default-server" ? 2 : $1 == "server" ? 4 : 5); i <= NF; ++i) {
    if ($i ~ /^(port|weight|(fast|down)?inter|fall|rise|on-marked-down|resolvers|resolve-prefer|init-addr)$/) ++i
    else if ($i != "check" && $i != "disabled") return 0
  }
  return 1
}

# --- The running proxy, which is untrusted. Source: HAProxy's management guide, section 9.3 ---

{
  backend = $2
  is_up = $6 == 2
  is_ready = $7 == 0 || $7 == 4 # 4 only records that the configuration has `disabled`
  is_draining = $7 == 8
  has_passed = $12 == 3
  is_being_checked = $14 % 2 # that check may have reached the previous container, and its result would follow ours
  port = $22 > 0 ? $22 : $19
  target = ($5 ~ /:/ ? "[" $5 "]" : $5) ":" port
}

backend in is_special || "section defaults" in is_special { next }

(backend in is_http) != (backend in request && backend in statuses) { next }

(backend "/" $4) !~ /^[A-Za-z0-9_.:-]+\/[A-Za-z0-9_.:-]+$/ || target !~ /^([0-9.]+|\[[0-9a-f:]+\]):[0-9]+$/ { next }

state == "up" && is_up && is_ready && has_passed || state == "down" && !is_up && is_draining && !is_being_checked {
  print backend "/" $4, target (backend in is_http ? " http " request[backend] " " statuses[backend] : "")
}

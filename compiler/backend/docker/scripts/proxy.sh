# shellcheck shell=bash
# --- Proxies ---
#
# Checks the routes and the certificates of the proxies on this host, through HAProxy's runtime API.
# Source: HAProxy's management guide, sections 9.1 (statistics) and 9.3 (commands).

# Sends a command to a proxy. stdlib/haproxy/start.sh creates the socket.
haproxy_command() { timeout 10 docker exec --interactive "$1" socat -t 5 - UNIX-CONNECT:/run/haproxy/admin.sock <<<"$2"; } # PROXY COMMAND

is_running() { [[ $(docker container inspect --format '{{.State.Status}}' "$1" 2>/dev/null) == running ]]; } # PROXY

wait_until() { # SECONDS COMMAND...
  local deadline=$((SECONDS + $1))
  until "${@:2}"; do
    ((SECONDS < deadline)) || return 1
    sleep 0.5
  done
}

postpone() { # PROXY REASON
  report_string waiting "$2"
  print_report service "$1"
  die "$waiting" "update postponed: $2"
}

# moved_routes PROXY CONFIG: prints "BACKEND ADDRESS:PORT..." for each working route that keeps none of its healthy
# servers in CONFIG, and gets static servers instead. In `show servers state`, field 6 is 2 for a server that is up.
moved_routes() {
  awk '$1 ~ /^[0-9]+$/ {
      if ($6 == 2) { works[$2]; healthy[$2, $4, $5 ":" $19]; sub(/[0-9]+$/, "", $4); healthy[$2, $4] }
      next
    }
    /^[a-z]/ { backend = $1 == "backend" ? $2 : "" }
    !(backend in works) || / weight 0( |$)/ { next }
    $1 == "server-template" && (backend, $2) in healthy { kept[backend] }
    $1 == "server" && ((backend, $2, $3) in healthy || $3 !~ /^[0-9.]+:[0-9]+$/) { kept[backend] }
    $1 == "server" { servers[backend] = servers[backend] " " $3 }
    END { for (backend in servers) if (!(backend in kept)) print backend servers[backend] }
  ' <(haproxy_command "$1" 'show servers state') "$2" | sort
}

# shellcheck disable=SC2016 # the inner shell expands these
any_accepts() { # ADDRESS:PORT...
  [[ -n $(printf '%s\n' "$@" | xargs -n 1 -P 32 timeout 3 bash -c ': <>"/dev/tcp/${0/://}" && echo "$0"' 2>/dev/null) ]]
}

# require_new_servers PROXY CONFIG: exits with status 3 if CONFIG would move a working route to servers of which none
# accepts a connection. HAProxy would use a static server before its first health check, and forget the previous ones.
require_new_servers() {
  local -a route
  is_running "$1" || return 0
  while read -ra route; do
    any_accepts "${route[@]:1}" ||
      postpone "$1" "route ${route[0]} keeps its servers, because no new one accepts connections: ${route[*]:1} (to reload anyway, pass --service-option=--force)"
  done < <(moved_routes "$1" "$2")
}

# hand_over SECONDS PROXY...: waits until no route needs the servers that it had before the last reload. A proxy that is
# not running needs none, and neither does one whose image lacks the command (status 126 or 127).
hand_over() {
  local proxy
  for proxy in "${@:2}"; do
    is_running "$proxy" || continue
    timeout "$(($1 + 60))" docker exec "$proxy" /usr/local/bin/haproxy-start handover "$1" || (($? == 126 || $? == 127)) || return 1
  done
}

# dead_routes PROXY [settled]: prints each backend whose servers are all drained, or are empty slots for tasks, or failed
# their last check, which is field 37.
# While a check runs, that field has the previous result after `* `, which does not count if `settled` is given.
# Fails if the proxy does not respond.
dead_routes() {
  haproxy_command "$1" 'show stat -1 4 -1' | awk -F , -v settled="${2-}" '$2 ~ /\.task[0-9]+$/ || $18 ~ /^MAINT/ { checked[$1] }
    $18 == "no check" { alive[$1] }
    !/^#/ && $37 != "" && $18 !~ /^MAINT/ {
      checked[$1]
      if ($18 !~ /^DOWN/ && ($37 ~ /^L.OK/ || settled == "" && $37 ~ /^\* L.OK/)) alive[$1]
    }
    END { for (backend in checked) if (!(backend in alive)) print backend; exit NR == 0 }' | sort
}

read_dead_routes() { dead_list=$(dead_routes "$@"); } # PROXY [settled]

routes_work() { read_dead_routes "$1" settled && ! grep -qxFf <(printf '%s\n' "${@:2}") <<<"$dead_list"; } # PROXY BACKEND...

# Prints the longest interval between two health checks of a proxy, in whole seconds. Source: HAProxy's manual, 2.5.
check_interval() {
  awk 'BEGIN { longest = 2; unit["ms"] = unit[""] = 0.001; unit["s"] = 1; unit["m"] = 60; unit["h"] = 3600 }
    { for (i = 1; i < NF; ++i) if ($i == "inter") {
        name = $(i + 1); sub(/^[0-9]+/, "", name)
        if ($(i + 1) * unit[name] > longest) longest = $(i + 1) * unit[name] } }
    END { print int(longest) + 1 }' "/var/lib/herd/config/$1/$1.cfg"
}

# routes PROXY [SECONDS BACKEND...]: reports the routes of a running proxy that have no healthy server, after waiting up
# to SECONDS for the BACKENDs to pass a new check. A reload carries over the previous results.
# Reports nothing for a proxy that is stopped or does not respond.
routes() {
  local interval dead_list
  local -a dead=()
  is_running "$1" || return 0
  if (($# > 2)); then
    interval=$(check_interval "$1")
    sleep "$((interval < $2 ? interval : $2))"
    wait_until "$2" routes_work "$1" "${@:3}" || true
  fi
  wait_until 5 read_dead_routes "$1" || return 0
  [[ -z $dead_list ]] || mapfile -t dead <<<"$dead_list"
  report_list notes "${dead[@]}"
  mapfile -t dead < <(list_excluded "$1")
  report_list drained "${dead[@]}"
  print_report routes "$1"
}

# certificates PROXY SECONDS: reports the problems with the certificates of a running proxy, after waiting
# up to SECONDS for its first ACME orders. Fails if the proxy is not running, or if its image has no such check.
certificates() {
  local -a problems=()
  collect as_log list_certificate_problems "$@" || return
  [[ -z $captured_log ]] || mapfile -t problems <<<"${captured_log%$'\n'}"
  report_list notes "${problems[@]}"
  print_report certificates "$1"
}

list_certificate_problems() { timeout "$(($2 + 60))" docker exec "$1" /usr/local/bin/haproxy-certificates report "$2" 2>/dev/null; }

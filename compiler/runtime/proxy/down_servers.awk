# Prints "BACKEND/SERVER REASON" for each server that a proxy has marked as down, and that has failed its last check.
# The input is the proxy's configuration, and then its response to `show stat`.
#
# Omits the routes with `only`, whose servers in the other role are down by design, and the routes without any server
# that is up, which dead_routes.awk reports. A drained server has the status MAINT.

FNR == NR {
  if (/^[a-z]/) section = $2
  if (/ on-marked-down / || ($1 == "http-check" && $NF == "elected_time")) selects_role[section]
  next
}

{
  split($0, column, ",")
  backend = column[1]
  status = column[18]
  last_check = column[37] # such as L4CON or L7STS, after `* ` while the next one runs
  sub(/^\* /, "", last_check)
}

status ~ /^UP/ { has_server[backend] }

status ~ /^DOWN/ && last_check ~ /^[A-Z0-9]+$/ && last_check !~ /^L.OK/ && !(backend in selects_role) {
  backend_of[backend "/" column[2] " " last_check] = backend
}

END {
  for (line in backend_of)
    if (backend_of[line] in has_server) print line
}

# Finds the failures in a proxy's response to `show stat`.
#
# The first line has the dead backends, whose servers are all drained, or are empty slots for tasks, or have failed
# their last check. While a check runs, HAProxy shows the previous result after `* `. That does not count if `settled`
# is set.
#
# Each further line is "BACKEND/SERVER REASON" for a server that is down and has failed its last check, in a backend
# that has another one that is up. A drained server has the status MAINT.

BEGIN { FS = "," }

/^#/ { next }

{
  backend = $1
  server = $2
  status = $18
  last_check = $37 # such as L4OK or L7STS
  is_being_checked = sub(/^\* /, "", last_check)
  has_passed = last_check ~ /^L.OK/
}

!is_seen[backend]++ { backends[++backend_count] = backend }

server ~ /\.task[0-9]+$/ || status ~ /^MAINT/ { is_judged[backend] }

status == "no check" { is_alive[backend] }

$37 != "" && status !~ /^MAINT/ {
  is_judged[backend]
  if (has_passed && status !~ /^DOWN/ && !(settled != "" && is_being_checked)) is_alive[backend]
}

status ~ /^UP/ { has_server[backend] }

status ~ /^DOWN/ && last_check ~ /^[A-Z0-9]+$/ && !has_passed {
  down[++down_count] = backend "/" server " " last_check
  backend_of[down_count] = backend
}

END {
  for (i = 1; i <= backend_count; ++i)
    if (backends[i] in is_judged && !(backends[i] in is_alive)) printf "%s ", backends[i]
  print ""
  for (i = 1; i <= down_count; ++i)
    if (backend_of[i] in has_server) print down[i]
}

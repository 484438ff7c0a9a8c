# Finds the failures in a proxy's responses to `show servers state` and `show stat`, in that order.
#
# The first line has the dead backends, whose servers are all drained, or are empty slots for tasks, or have failed
# their last check. While a check runs, HAProxy shows the previous result after `* `. That does not count if `settled`
# is set.
#
# Each further line is "BACKEND/SERVER REASON" for a server that is down and has failed its last check, in a backend
# that has another one that is up.
#
# A drained server takes no new requests, so it neither keeps its backend alive nor counts as a failure. The slot of a
# task that is gone stays drained until its last connection closes, which takes a timeout if its host is dead.

BEGIN { FS = "," }

/^#/ { next }

# The statistics show a drained server that is down only as DOWN. Bit 8 of srv_admin_state is forced drain.
NF == 1 {
  split($0, column, " ")
  if (int(column[7] / 8) % 2) is_draining[column[2], column[4]]
  next
}

{
  backend = $1
  server = $2
  status = $18
  last_check = $37 # such as L4OK or L7STS
  is_being_checked = sub(/^\* /, "", last_check)
  has_passed = last_check ~ /^L.OK/
  is_drained = status ~ /^MAINT/ || (backend, server) in is_draining
}

!is_seen[backend]++ { backends[++backend_count] = backend }

server ~ /\.task[0-9]+$/ || is_drained { is_judged[backend] }

is_drained { next }

status == "no check" { is_alive[backend] }

$37 != "" {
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

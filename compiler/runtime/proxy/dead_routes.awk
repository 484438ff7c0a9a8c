# Prints each backend whose servers are all drained, or are empty slots for tasks, or have failed their last check. The
# input is the response to `show stat`. Fails if that is empty.
#
# While a check runs, HAProxy shows the previous result after `* `. That does not count if `settled` is set.

BEGIN { FS = "," }

/^#/ { next }

{
  backend = $1
  server = $2
  status = $18
  last_check = $37 # such as L4OK or L7STS
}

server ~ /\.task[0-9]+$/ || status ~ /^MAINT/ { is_judged[backend] }

status == "no check" { is_alive[backend] }

last_check != "" && status !~ /^MAINT/ {
  is_judged[backend]
  has_passed = last_check ~ /^L.OK/ || (settled == "" && last_check ~ /^\* L.OK/)
  if (has_passed && status !~ /^DOWN/) is_alive[backend]
}

END {
  for (backend in is_judged)
    if (!(backend in is_alive)) print backend
  exit NR == 0
}

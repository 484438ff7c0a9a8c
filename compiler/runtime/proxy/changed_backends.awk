# Prints each backend of the second configuration whose servers or health check differ from those in the first one.

FNR == 1 { ++file }

/^[a-z]/ { backend = ($1 == "backend" ? $2 : "") }

backend != "" && ($1 == "server" || $1 == "http-check") {
  if (file == 1) before[backend] = before[backend] $0
  else after[backend] = after[backend] $0
}

END {
  for (backend in after)
    if (after[backend] != before[backend]) print backend
}

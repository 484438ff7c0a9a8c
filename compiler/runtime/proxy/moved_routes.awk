# Prints "BACKEND ADDRESS:PORT..." for each working route that keeps none of its healthy servers in a new configuration,
# and gets static servers instead. The input is the response to `show servers state`, and then that configuration.

# --- The running proxy: one line for each server, which starts with the number of its backend ---

$1 ~ /^[0-9]+$/ {
  if ($6 == 2) { # the server is up
    name = $4
    works[$2]
    is_healthy[$2, name, $5 ":" $19] # the address and the port

    # `server-template PREFIX` creates the servers PREFIX1, PREFIX2 and so on.
    sub(/[0-9]+$/, "", name)
    is_healthy_template[$2, name]
  }
  next
}

# --- The new configuration ---

/^[a-z]/ { backend = ($1 == "backend" ? $2 : "") }

!(backend in works) || / weight 0( |$)/ { next }

$1 == "server-template" && (backend, $2) in is_healthy_template { is_kept[backend] }

$1 == "server" {
  servers[backend] = servers[backend] " " $3
  # A name cannot be compared with the address that it has resolved to.
  if ((backend, $2, $3) in is_healthy || $3 !~ /^[0-9.]+:[0-9]+$/) is_kept[backend]
}

END {
  for (backend in servers)
    if (!(backend in is_kept)) print backend servers[backend]
}

# Prints each target to which the first of two route maps sends a request that the second does not send there. The lines
# that matter are "# route PATTERN BACKEND TARGET...". backend/haproxy/route_map.cpp defines which pattern wins.

# Returns the host pattern that the proxy tries after `host`, or "" if there is none.
function more_general(host) {
  if (host ~ /^:/ || host == "*") return ""
  if (host ~ /^\*/ || !index(host, ".")) return "*"
  return "*" substr(host, index(host, "."))
}

# Returns the targets of a request according to one of the maps, with a space on both sides of each.
function targets_of(map, host, path,    prefix) {
  for (; host != ""; host = more_general(host)) {
    prefix = path
    do {
      if ((map, host, prefix) in targets) return targets[map, host, prefix]
    } while (sub("/[^/]*$", "", prefix))
  }
  return ""
}

$1 == "#" && $2 == "route" {
  host = path = tolower($3)
  sub("/.*", "", host)
  sub("^[^/]*", "", path)
  hosts[host]
  paths[path]

  list = " "
  for (i = 5; i <= NF; ++i) list = list $i " "
  targets[FILENAME, host, path] = list
}

END {
  for (host in hosts) {
    for (path in paths) {
      split(targets_of(ARGV[1], host, path), before, " ")
      after = targets_of(ARGV[2], host, path)
      for (i in before)
        if (!index(after, " " before[i] " ")) lost[before[i]]
    }
  }
  for (name in lost) print name
}

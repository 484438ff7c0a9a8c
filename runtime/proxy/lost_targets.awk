# Prints each target to which the routes `before` send a request that the routes `after` do not send there. Each line is
# "before|after PATTERN BACKEND TARGET...". backend/haproxy/route_map.cpp defines which pattern wins.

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

{
  host = path = tolower($2)
  sub("/.*", "", host)
  sub("^[^/]*", "", path)
  hosts[host]
  paths[path]

  list = " "
  for (i = 4; i <= NF; ++i) list = list $i " "
  targets[$1, host, path] = list
}

END {
  for (host in hosts) {
    for (path in paths) {
      split(targets_of("before", host, path), before, " ")
      after = targets_of("after", host, path)
      for (i in before)
        if (!index(after, " " before[i] " ")) lost[before[i]]
    }
  }
  for (name in lost) print name
}

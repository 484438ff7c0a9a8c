# Prints the files that matter among those that a container has changed. The input is the output of `docker diff`, and
# "M PATH" for each path that Docker itself has created. Docker also lists the parents of each change.

function is_temporary(path) {
  return path ~ /^\/(tmp|run|var\/(tmp|run|lock|cache|log)|(usr\/)?sbin\/docker-init)(\/|$)/ ||
    path ~ /\/(__pycache__|\.cache)(\/|$)|\.pid$/
}

NF {
  path = substr($0, 3)
  kinds[path] = kinds[path] $1
  while (sub(/\/[^\/]*$/, "", path)) is_parent[path]
}

END {
  for (path in kinds)
    if (!(path in is_parent) && kinds[path] !~ /M/ && !is_temporary(path)) print path
}

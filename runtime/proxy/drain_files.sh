# shellcheck shell=bash
# The files in /run/herd that record how a deployment has changed the proxies, so that the next one can undo that after
# an interruption. The lists have one SERVER on each line; see routes.sh.
import common/paths

drained_list='' # the servers that receive no requests
watched_list='' # those that were not drained because they are the only healthy ones, but must still pass their checks
surge_list=''   # the temporary servers for surge containers
next_routes=''  # a directory with the route tables that the proxies receive later in the deployment, as PROXY.routes
drain_lease=''  # exists while a process waits to enable the drained servers; see drain_lease.sh

locate_drain_files() {
  drained_list=${path_of[drained_servers]}
  watched_list=$drained_list.watched
  surge_list=$drained_list.surge
  next_routes=$drained_list.next
  drain_lease=${path_of[drain_lease]}
}

# read_servers LIST ARRAY_NAME: fills an array with the servers of a list, which may be missing.
read_servers() {
  local -n listed_servers=$2
  listed_servers=()
  if [[ -f $1 ]]; then
    mapfile -t listed_servers <"$1"
  fi
}

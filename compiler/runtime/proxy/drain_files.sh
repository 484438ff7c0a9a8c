# shellcheck shell=bash
# The files in /run/herd that record how a deployment has changed the proxies, so that the next one can undo that after
# an interruption. The lists have one SERVER on each line; see haproxy_api.sh.
import common/paths common/project

drained_list='' # the servers that receive no requests
watched_list='' # those that were not drained because they are the only healthy ones, but must still pass their checks
surge_list=''   # the temporary servers for surge containers
next_routes=''  # a directory with the configurations that the proxies receive later in the deployment, as PROXY.cfg
drain_lease=''  # exists while a process waits to enable the drained servers; see drain_lease.sh

# `move_releases` in host/takeover.sh repeats these names, except that of the lease.
locate_drain_files() {
  drained_list=$run_root/$deployment.drained
  watched_list=$drained_list.watched
  surge_list=$drained_list.surge
  next_routes=$drained_list.next
  drain_lease=$drained_list.lease
}

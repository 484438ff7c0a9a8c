# shellcheck shell=bash
# The names and addresses of all hosts of the cluster, from the generated hosts.conf.
import common/blocks common/project

cluster_domain=''           # appended to short names in /etc/hosts; may be empty
cluster_hosts=()            # the names, in the order of the source
declare -gA host_address=() # by name; empty if the host has no declared address
declare -gA host_group=()   # by name
retired_addresses=()        # of the hosts in `retired`, which the other variables leave out
cluster_blocks=()           # the result of find_cluster_blocks

load_cluster_hosts() {
  if ((${#cluster_hosts[@]} == 0)); then
    source_generated hosts.conf
  fi
}

# hosts_of GROUP NAME... at [ADDRESS...]: declares hosts. hosts.conf calls this with ranges such as `10.0.1.{1..200}`,
# which Bash has already expanded. Either each host has an address or none does.
hosts_of() {
  local group=$1 count=$(($# - 2)) i=0 name
  if [[ ${!#} != at ]]; then
    count=$((count / 2))
  fi
  # Bash's arrays are linked lists, so jumping between the two halves of one would take quadratic time.
  local -a names=("${@:2:count}") addresses=("${@:count+3}")
  cluster_hosts+=("${names[@]}")
  for name in "${names[@]}"; do
    host_group[$name]=$group
    host_address[$name]=${addresses[i++]-}
  done
}

# Sets `cluster_blocks` to the CIDR blocks of the hosts.
find_cluster_blocks() {
  ((${#cluster_blocks[@]} == 0)) || return 0
  load_cluster_hosts
  find_blocks "${host_address[@]}"
  read -r -a cluster_blocks <<<"$REPLY"
}

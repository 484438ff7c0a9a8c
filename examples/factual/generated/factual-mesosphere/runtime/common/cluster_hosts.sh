# shellcheck shell=bash
# The names and addresses of all hosts of the cluster, from the generated hosts.conf.
import common/project

cluster_domain=''           # appended to short names in /etc/hosts; may be empty
cluster_hosts=()            # the names, in the order of the source
declare -gA host_address=() # by name; empty if the host has no declared address
declare -gA host_group=()   # by name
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

# Sets `cluster_blocks` to the fewest CIDR blocks that hold exactly the IPv4 addresses of the hosts, so that a pool of
# hundreds of agents needs only a few firewall rules.
find_cluster_blocks() {
  local text a b c d number first='' last=''
  local -a is_used=() # indexed by address, so Bash sorts them
  ((${#cluster_blocks[@]} == 0)) || return 0
  load_cluster_hosts
  for text in "${host_address[@]}"; do
    [[ $text =~ ^([0-9]+)\.([0-9]+)\.([0-9]+)\.([0-9]+)$ ]] || continue
    a=${BASH_REMATCH[1]} b=${BASH_REMATCH[2]} c=${BASH_REMATCH[3]} d=${BASH_REMATCH[4]}
    is_used[a << 24 | b << 16 | c << 8 | d]=yes
  done

  for number in "${!is_used[@]}"; do
    if [[ -n $last ]] && ((number != last + 1)); then
      add_cluster_range "$first" "$last"
      first=''
    fi
    first=${first:-$number}
    last=$number
  done
  if [[ -n $last ]]; then
    add_cluster_range "$first" "$last"
  fi
}

# add_cluster_range FIRST LAST: adds the blocks that cover a range of addresses, which are given as numbers.
add_cluster_range() {
  local first=$1 last=$2 size prefix
  while ((first <= last)); do
    # A block starts at a multiple of its size.
    size=1 prefix=32
    while ((first % (2 * size) == 0 && first + 2 * size - 1 <= last)); do
      size=$((2 * size)) prefix=$((prefix - 1))
    done
    cluster_blocks+=("$((first >> 24)).$((first >> 16 & 255)).$((first >> 8 & 255)).$((first & 255))/$prefix")
    first=$((first + size))
  done
}

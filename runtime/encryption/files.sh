# shellcheck shell=bash
# The files in /etc/herd/wireguard. All deployments on a host share one tunnel, and so these:
#
#   private.key       never leaves the host
#   private.key.next  replaces it when the peers receive its public key
#   generation        the `key_generation` of the newest of the two
#   public.keys       "ADDRESS KEY" for each peer whose key is known
#   link              "ADDRESS PORT [MTU]" of this host
#
# Each deployment has these, which start with its first name:
#
#   .conf    a copy of the generated encryption.conf
#   .peers   "NAME ADDRESS" for each other host
#   .stage   `listening` sends in the clear, `routed` sends through the tunnel, and `enforced` also drops cleartext.
#            The hosts of a cluster are never more than one stage apart, so each accepts what the others send.
#   .routes  "route BLOCK" for the peers, and "bypass SELECTOR" for the traffic that stays outside; see ip-rule(8)
import common/files common/paths host/ownership

readonly tunnel_directory=${path_of[tunnel]}
readonly private_key=$tunnel_directory/private.key
readonly tunnel_interface=wg-herd

# The values of encryption.conf.
tunnel_port=''
tunnel_mtu='' # empty to derive it from that of the link
key_generation=''
cleartext_servers=() # "PROTOCOL PORTS BLOCK...": the ports of those hosts that are reached outside the tunnel
virtual_addresses=() # "ADDRESS HOST_ADDRESS...": each with the hosts of its proxy

# The results of read_tunnel.
tunnel_stage=''             # empty if this deployment has no tunnel
tunnel_address=''           # of this host
declare -gA peer_address=() # by name
declare -gA peer_key=()     # by address

# tunnel_file SUFFIX: returns in REPLY the path of a file of this deployment.
tunnel_file() { REPLY=$tunnel_directory/$first_name.$1; }

# Reads the files, and fails if this deployment has no tunnel. Needs `first_name`.
read_tunnel() {
  local prefix=$tunnel_directory/$first_name name value
  tunnel_stage='' peer_address=() peer_key=() cleartext_servers=() virtual_addresses=()
  [[ -e $prefix.stage ]] || return 1
  tunnel_stage=$(<"$prefix.stage")
  read -r tunnel_address _ <"$tunnel_directory/link"
  # shellcheck source=/dev/null # generated for each project
  source "$prefix.conf"
  while read -r name value; do
    [[ -n $name ]] || continue
    peer_address[$name]=$value
  done <"$prefix.peers"
  while read -r name value; do
    [[ -n $name ]] || continue
    peer_key[$name]=$value
  done <"$tunnel_directory/public.keys"
}

# Prints the names of the peers in order.
print_peer_names() { awk 'NF { print $1 }' "$tunnel_directory/$first_name.peers"; }

# Prints the lines of the other deployments' .peers files.
print_foreign_peers() {
  local file
  for file in "$tunnel_directory"/*.peers; do
    if [[ -e $file && $file != "$tunnel_directory/$first_name.peers" ]]; then
      cat -- "$file"
    fi
  done
}

# Tests whether another deployment uses the tunnel.
is_tunnel_shared() {
  local file
  for file in "$tunnel_directory"/*.stage; do
    if [[ -e $file && $file != "$tunnel_directory/$first_name.stage" ]]; then
      return 0
    fi
  done
  return 1
}

# store_peers LINES: replaces the .peers file, and forgets the keys that no deployment needs.
store_peers() {
  local keys
  tunnel_file peers
  write_durably "$REPLY" 0644 "$1" || return
  keys=$(print_files "$tunnel_directory/public.keys" |
    awk 'FILENAME != "-" { is_peer[$2]; next } NF && $1 in is_peer' "$tunnel_directory"/*.peers -) || return
  write_durably "$tunnel_directory/public.keys" 0644 "$keys"
}

# store_keys LINES: adds "ADDRESS KEY" lines to public.keys. Each replaces those with its address or its key.
store_keys() {
  local keys
  keys=$(awk 'NF == 2 && !seen[$1]++ && !seen[$2]++' - "$tunnel_directory/public.keys" <<<"$1" | sort) || return
  write_durably "$tunnel_directory/public.keys" 0644 "$keys"
}

# create_key FILE: writes a new private key.
create_key() {
  local key
  key=$(wg genkey) || return
  install -d -m 0755 -- "$tunnel_directory" || return
  write_durably "$1" 0600 "$key"
}

# Prints the public key that the peers should have.
print_public_key() {
  if [[ -e $private_key.next ]]; then
    wg pubkey <"$private_key.next"
  else
    wg pubkey <"$private_key"
  fi
}

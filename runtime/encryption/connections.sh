# shellcheck shell=bash
# Keeping the open connections of containers when their route changes between the link and the tunnel.
#
# The kernel forgets a masqueraded connection whose packet leaves through another interface, and then resets it at the
# peer's next packet (Linux 6.12, `nf_nat_oif_changed`). It keeps a connection that was translated to a fixed address.
import common/paths encryption/files

# Replaces the conntrack entry of each masqueraded TCP connection to a peer with one that is translated to a fixed
# address. Needs read_tunnel, and the rules of print_transition_rules.
detach_connections() {
  local client server client_port server_port translated
  local -a connection
  # A new entry does not know the window scale, so the kernel must not take a large window for an invalid one.
  echo 1 >"$system_root/proc/sys/net/netfilter/nf_conntrack_tcp_be_liberal" || return
  print_connections | while read -r client server client_port server_port translated; do
    connection=(--proto tcp --src "$client" --dst "$server" --sport "$client_port" --dport "$server_port")
    # Either fails if the connection has just ended, or if its next packet has already created the new entry.
    conntrack --delete "${connection[@]}" &>/dev/null || continue
    conntrack --create "${connection[@]}" --src-nat "$translated" --state ESTABLISHED --status SEEN_REPLY,ASSURED \
      --timeout 432000 &>/dev/null || true
  done
}

# Prints "CLIENT SERVER CLIENT_PORT SERVER_PORT ADDRESS:PORT" for each translated TCP connection to a peer. A line of
# conntrack(8) has "src=… dst=… sport=… dport=…" twice, the second time for the replies.
print_connections() {
  conntrack --dump --proto tcp --src-nat --state ESTABLISHED 2>/dev/null | awk -v peers="${peer_address[*]}" '
    BEGIN { count = split(peers, list, " "); for (i = 1; i <= count; ++i) is_peer[list[i]] }
    {
      count = 0
      for (i = 1; i <= NF; ++i) if ($i ~ /^(src|dst|sport|dport)=/) value[++count] = substr($i, index($i, "=") + 1)
      if (value[2] in is_peer) print value[1], value[2], value[3], value[4], value[6] ":" value[8]
    }'
}

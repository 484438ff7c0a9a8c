# tunnel_mtu.pl INTERFACE OWN_ADDRESS MTU PEER_ADDRESS...: prints "PEER_ADDRESS SIZE" for each peer that answers ICMP
# echo requests of SIZE bytes through the interface, but none of MTU bytes. SIZE is 0 if it answers none at all.
# Needs root.
#
# The socket is bound to the interface, so this works before the routes exist. Every Debian system has perl-base, but
# not ping. Source: raw(7), and RFC 792.
use strict;
use Socket qw(AF_INET SOCK_RAW SOL_SOCKET inet_aton inet_ntoa pack_sockaddr_in unpack_sockaddr_in);

my ($IPPROTO_ICMP, $SO_BINDTODEVICE) = (1, 25);
my ($echo_reply, $echo_request) = (0, 8);
my $header_bytes = 28; # of IP and ICMP
my $min_mtu = 576;
my $padding = 16; # WireGuard pads each packet to a multiple of this

my ($interface, $own_address, $mtu, @peers) = @ARGV;
my $identifier = int rand 0x10000;
my %largest = map { $_ => 0 } @peers; # the size of the largest request that each has answered

# Until the routes exist, the replies arrive on another interface.
socket(my $receiver, AF_INET, SOCK_RAW, $IPPROTO_ICMP) or die "socket: $!\n";
socket(my $sender, AF_INET, SOCK_RAW, $IPPROTO_ICMP) or die "socket: $!\n";
setsockopt($sender, SOL_SOCKET, $SO_BINDTODEVICE, "$interface\0") or die "$interface: $!\n";
bind($sender, pack_sockaddr_in(0, inet_aton($own_address))) or die "$own_address: $!\n";

sub pending_peers { return grep { $largest{$_} < $mtu } @peers }

# The sequence number is the size. The data consists of zeros, which add nothing to the checksum.
sub send_request {
  my ($peer, $size) = @_;
  my $sum = ($echo_request << 8) + $identifier + $size;
  $sum = ($sum & 0xffff) + ($sum >> 16);
  my $packet = pack('CCnnn', $echo_request, 0, ~$sum & 0xffff, $identifier, $size) . "\0" x ($size - $header_bytes);
  send($sender, $packet, 0, pack_sockaddr_in(0, inet_aton($peer)));
}

# Reads the replies for the given number of seconds, or until no peer is pending.
sub receive_replies {
  my ($seconds) = @_;
  while (pending_peers()) {
    my $readable = '';
    vec($readable, fileno($receiver), 1) = 1;
    (my $count, $seconds) = select($readable, undef, undef, $seconds);
    return if $count <= 0;
    my $from = recv($receiver, my $packet, 128, 0) or return;
    my $peer = inet_ntoa((unpack_sockaddr_in($from))[1]);
    my ($type, $reply_identifier, $size) = unpack('C x3 n n', substr($packet, 4 * (ord($packet) & 0xf)));
    next if $type != $echo_reply || $reply_identifier != $identifier || !exists $largest{$peer};
    $largest{$peer} = $size if $size > $largest{$peer};
  }
}

for my $attempt (1 .. 3) {
  for my $peer (pending_peers()) {
    send_request($peer, $mtu);
    receive_replies(0);
  }
  receive_replies(0.5);
}

my @smaller_sizes = grep { $_ % $padding == 0 } reverse $min_mtu .. $mtu - 1;
for my $peer (pending_peers()) {
  send_request($peer, $_) for $mtu, @smaller_sizes;
  receive_replies(0);
}
receive_replies(1);
print "$_ $largest{$_}\n" for pending_peers();

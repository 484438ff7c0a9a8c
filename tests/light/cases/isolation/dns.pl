# Usage: perl dns.pl ADDRESS
# Answers each DNS query without additional records with the address 192.0.2.7.
use strict;
use warnings;
use IO::Socket::INET;

my $socket = IO::Socket::INET->new(LocalAddr => "$ARGV[0]:53", Proto => 'udp') or die "cannot listen: $!\n";
while ($socket->recv(my $query, 512)) {
  my $header = substr($query, 0, 2) . pack('n5', 0x8180, 1, 1, 0, 0);
  $socket->send($header . substr($query, 12) . pack('n3 N n C4', 0xc00c, 1, 1, 0, 4, 192, 0, 2, 7));
}

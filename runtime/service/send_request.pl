# send_request.pl HTTP|TCP ADDRESS PORT TIMEOUT_MS HOST PATH: sends one health check. If it fails, prints the reason.
#
# Hosts may have no curl. perl-base has no clock with fractions of a second, but select(2) returns the time left.
use strict;
use Fcntl qw(F_SETFL O_NONBLOCK);
use Socket qw(AI_NUMERICHOST AI_NUMERICSERV SOCK_STREAM getaddrinfo);

my ($protocol, $address, $port, $timeout_ms, $host, $path) = @ARGV;
my $max_line_bytes = 200;
my $seconds_left = $timeout_ms / 1000;

$SIG{PIPE} = 'IGNORE';

sub fail {
  print "@_\n";
  exit 1;
}

# Waits until a socket is `readable` or `writable`.
sub wait_until {
  my ($socket, $state) = @_;
  my %sets = ($state => '');
  vec($sets{$state}, fileno $socket, 1) = 1;
  (my $found, $seconds_left) = select($sets{readable}, $sets{writable}, undef, $seconds_left);
  $found > 0 or fail("no response within $timeout_ms ms");
}

my %hints = (flags => AI_NUMERICHOST | AI_NUMERICSERV, socktype => SOCK_STREAM);
my ($error, $peer) = getaddrinfo($address, $port, \%hints);
fail('cannot connect') if $error || $address eq ''; # that would mean localhost
socket(my $connection, $peer->{family}, SOCK_STREAM, 0) or fail('cannot connect');
fcntl($connection, F_SETFL, O_NONBLOCK);
connect($connection, $peer->{addr}); # this only begins the connection, and a second call returns the result
wait_until($connection, 'writable');
connect($connection, $peer->{addr}) or getpeername($connection) or fail('cannot connect');
exit 0 if $protocol eq 'TCP';

syswrite($connection, "GET $path HTTP/1.1\r\nHost: $host\r\nUser-Agent: herdc\r\nConnection: close\r\n\r\n");
my $line = '';
while ($line !~ /\n/ && length $line < $max_line_bytes) {
  wait_until($connection, 'readable');
  sysread($connection, $line, $max_line_bytes - length $line, length $line) or last;
}
$line =~ s/\r?\n.*|\0//gs;
$line =~ m{\AHTTP/1\.[01] [23][0-9][0-9]} or fail("GET $path returned \"$line\"");

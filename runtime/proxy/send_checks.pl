# send_checks.pl CHECK...: sends each CHECK of checks.sh, and prints its HTTP status, or 200 for an accepted connection.
# Exits with status 1 at the first one without a valid response.
use strict;
use Socket qw(AI_NUMERICHOST AI_NUMERICSERV SOCK_STREAM getaddrinfo);

my $connect_seconds = 3;
my $response_seconds = 10; # HAProxy's `timeout check`
my $deadline = time + 20;
my $max_header_bytes = 64 << 10;

$SIG{PIPE} = 'IGNORE';
$SIG{ALRM} = sub { exit 1 };

# Limits the time of the next steps.
sub allow_seconds {
  my ($seconds) = @_;
  my $left = $deadline - time;
  $left > 0 or exit 1;
  alarm($seconds < $left ? $seconds : $left);
}

# Returns a connection to ADDRESS:PORT.
sub connect_to {
  my ($target) = @_;
  my ($address, $port) = $target =~ /\A(.+):([0-9]+)\z/ or exit 1;
  my %hints = (flags => AI_NUMERICHOST | AI_NUMERICSERV, socktype => SOCK_STREAM);
  my ($error, $peer) = getaddrinfo($address, $port, \%hints);
  exit 1 if $error;

  allow_seconds($connect_seconds);
  socket(my $connection, $peer->{family}, SOCK_STREAM, 0) or exit 1;
  connect($connection, $peer->{addr}) or exit 1;
  return $connection;
}

# Sends a request, and returns the status of its response, after any interim ones. Source: RFC 9112.
sub request_status {
  my ($connection, $path, $host) = @_;
  allow_seconds($response_seconds);
  defined syswrite($connection, "GET $path HTTP/1.1\r\nHost: $host\r\nConnection: close\r\n\r\n") or exit 1;

  my $status_line = qr{HTTP/1\.[01] ([0-9]{3})(?: [^\n]*)?\r?\n};
  my $response = '';
  while (1) {
    while ($response =~ /\n\r?\n/g) {
      my $header = substr($response, 0, pos $response, '');
      my ($status) = $header =~ /\A$status_line/ or exit 1;
      return $status if $status >= 200;
    }
    length $response <= $max_header_bytes or exit 1;
    sysread($connection, $response, 4096, length $response) or exit 1;
  }
}

for my $check (@ARGV) {
  my ($target, $path, $host) = split ' ', $check;
  my $connection = connect_to($target);
  print defined $path ? request_status($connection, $path, $host) : 200, "\n";
}

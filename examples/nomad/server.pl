# Answers every request with the greeting. Debian's base image includes Perl, so the example needs no registry.
use IO::Socket::INET;

$SIG{TERM} = sub { exit };
$SIG{CHLD} = 'IGNORE';
my $server = IO::Socket::INET->new(LocalPort => 8080, Listen => 128, ReuseAddr => 1) or die "cannot listen: $!";
while (1) {
  my $client = $server->accept or next;
  next if fork;
  while (do { local $/ = "\r\n\r\n"; <$client> }) {
    print $client "HTTP/1.1 200 OK\r\nContent-Length: " . length($ENV{GREETING}) . "\r\n\r\n$ENV{GREETING}";
  }
  exit;
}

# Answers every request with the greeting. Debian's base image includes Perl, so the example needs no registry.
use IO::Socket::INET;

my ($greeting) = @ENV{'GREETING'};
@SIG{'TERM', 'CHLD'} = (sub { exit }, 'IGNORE');
my $server = IO::Socket::INET->new(LocalPort => 8080, Listen => 128, ReuseAddr => 1) or die "cannot listen: $!";
while (1) {
  my $client = $server->accept or next;
  next if fork;
  while (do { local $/ = "\r\n\r\n"; <$client> }) {
    print $client "HTTP/1.1 200 OK\r\nContent-Length: " . length($greeting) . "\r\n\r\n$greeting";
  }
  exit;
}

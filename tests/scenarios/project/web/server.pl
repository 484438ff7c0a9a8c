# Responds to each request with its version, and to /slow after three seconds. SIGTERM aborts the requests in progress,
# so an update loses requests unless the server is drained first.
use strict;
use warnings;
use IO::Socket::INET;

my $version = 'v1';

$| = 1;
$SIG{TERM} = sub { exit };
$SIG{CHLD} = 'IGNORE';
my $server = IO::Socket::INET->new(LocalPort => 8080, Listen => 128, ReuseAddr => 1) or die "cannot listen: $!";
print "serving $version\n";
while (1) {
  my $client = $server->accept or next;
  next if fork;
  while (my $request = do { local $/ = "\r\n\r\n"; <$client> }) {
    sleep 3 if $request =~ m{^GET /slow };
    print $client "HTTP/1.1 200 OK\r\nContent-Length: " . length($version) . "\r\n\r\n$version";
  }
  exit;
}

# The program of all apps and jobs of suite.sh. Its process title, "probe NAME VERSION", lets the suite count instances.
# An app answers with "VERSION,SECRET,ID", where ID identifies the data in /data. FAULT makes it a broken version.
# /etc/probe/settings may hold "GREETING HOST:PORT". Then /call answers with the greeting and the page of that server.
# With the greeting "strict", the app is broken unless that server answers at startup.
use IO::Socket::INET;

my ($name, $version, $fault, $secret) = map { $_ // '' } @ENV{qw(NAME VERSION FAULT SECRET)};
my ($stopping, $id) = (0, '');
$0 = "probe $name $version";
@SIG{'TERM', 'INT'} = (sub { $stopping = 1 }) x 2;
if ($fault eq 'crash') { sleep 4; exit 1 }
if ($name eq 'slow') { sleep 1 until $stopping || time - $^T > 75; exit }
if (-d '/data') {
  if (!-s '/data/id' && open my $file, '>', '/data/id') { syswrite $file, int rand 1e9 }
  open my $file, '<', '/data/id' or die "cannot read the data: $!";
  $id = <$file>;
}
my ($greeting, $peer) = ('', '');
if (open my $file, '<', '/etc/probe/settings') { ($greeting, $peer) = split ' ', <$file> }
$fault = 'error' if $greeting eq 'broken';

sub call_peer {
  my $connection = IO::Socket::INET->new($peer) or return "cannot connect to $peer: $@";
  print $connection "GET / HTTP/1.1\r\nHost: peer\r\nConnection: close\r\n\r\n";
  my $response = do { local $/; <$connection> };
  return (split /\r\n\r\n/, $response, 2)[1];
}
$fault = 'error' if $greeting eq 'strict' && call_peer !~ /^client/;

sleep 3;
my $server = IO::Socket::INET->new(LocalPort => 8080, Listen => 128, ReuseAddr => 1, Timeout => 0.2)
    or die "cannot listen: $!";
my ($status, $page) = ($fault eq 'error' ? '500 Broken' : '200 OK', "$version,$secret,$id");
sub serve {
  my $client = $server->accept or return 0;
  waitpid -1, 1; # WNOHANG
  return 1 if fork;
  close $server;
  $0 = 'request';
  alarm 5;
  my $request = do { local $/ = "\r\n\r\n"; <$client> } // exit;
  select undef, undef, undef, 1 if $request =~ m{^GET /slow};
  $page = "$greeting $peer " . call_peer if $request =~ m{^GET /call};
  print $client "HTTP/1.1 $status\r\nConnection: close\r\nContent-Length: " . length($page) . "\r\n\r\n$page";
  exit;
}
serve until $stopping;
$server->timeout(0.001);
1 while serve;
close $server;
1 while wait > 0;
sleep 3 if $name ne 'web'; # a slow stop exposes a successor that starts too early

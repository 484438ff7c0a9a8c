# ask_proxy.pl ROOT SOCKET SECONDS MAX_BYTES PATTERN COMMAND...: sends commands to HAProxy, and prints the lines of the
# response that PATTERN matches as a whole. A NUL byte ends a line too. Exits with status 1 if the proxy cannot be
# reached, and with 124 if it exceeds a limit.
#
# SOCKET is a relative path below ROOT, the root directory of a container. The container could replace any part of it
# with a link to a socket of the host, such as Docker's. So this follows no link, like host/read_volume_file.pl, and
# connects to the very entry that it has examined. Source: open(2), proc(5) and unix(7).
#
# SOCKET_CONSTANTS has this platform's AF_UNIX, SOCK_STREAM and SHUT_WR. Loading them would triple the time of a call.
use strict;
use Fcntl qw(O_NOFOLLOW);

my ($AF_UNIX, $SOCK_STREAM, $SHUT_WR) = split ' ', $ENV{SOCKET_CONSTANTS};
my $O_PATH = 010000000;
my $over_limit = 124;
my $max_line_bytes = 7000; # a line of commands must fit into HAProxy's buffer
my ($root, $socket_path, $seconds, $max_bytes, $pattern, @commands) = @ARGV;

$SIG{PIPE} = 'IGNORE';
$SIG{ALRM} = sub { exit $over_limit };
alarm $seconds;

sub path_of { return '/proc/self/fd/' . fileno(shift) }

sysopen(my $entry, "$root/", $O_PATH) or exit 1;
for my $name (split m{/}, $socket_path) {
  -d $entry or exit 1;
  sysopen(my $child, path_of($entry) . "/$name", $O_PATH | O_NOFOLLOW) or exit 1;
  $entry = $child;
}
-S $entry or exit 1;

# HAProxy answers one line on each connection.
my $response = '';
while (@commands) {
  my $line = shift @commands;
  $line .= ';' . shift @commands while @commands && length($line) + length($commands[0]) < $max_line_bytes;

  socket(my $connection, $AF_UNIX, $SOCK_STREAM, 0) or exit 1;
  connect($connection, pack('S Z*', $AF_UNIX, path_of($entry))) or exit 1;
  defined syswrite($connection, "$line\n") or exit 1;
  shutdown($connection, $SHUT_WR);
  while (1) {
    my $count = sysread($connection, $response, 1 << 16, length $response);
    defined $count or exit 1;
    last if $count == 0;
    length $response <= $max_bytes or exit $over_limit;
  }
}

my $accepted = qr/\A(?:$pattern)\z/;
while ($response =~ /([^\n\0]+)/g) {
  my $line = $1;
  print "$line\n" if $line =~ $accepted;
}

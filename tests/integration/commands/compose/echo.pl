#!/usr/bin/perl
# Serves the inputs of this process over HTTP on $PORT0: /argument, /env/NAME and /file/PATH.
use strict;
use warnings;
use IO::Socket::INET;

$SIG{TERM} = sub { exit 0 };
$SIG{PIPE} = 'IGNORE';
my $server = IO::Socket::INET->new(LocalPort => $ENV{PORT0}, Listen => 16, ReuseAddr => 1) or die "listen: $!";
while (my $client = $server->accept) {
    my $path = (split ' ', <$client> // '')[1] // next;
    while (<$client>) { last if /^\r?$/ }
    my $body = $path eq '/argument' ? $ARGV[0] : $path =~ m{^/env/(.*)} ? $ENV{$1} : '';
    if ($path =~ m{^/file(/.*)} && open my $file, '<', $1) { local $/; $body = <$file> }
    print $client "HTTP/1.0 200 OK\r\nContent-Length: ", length $body, "\r\n\r\n", $body;
}

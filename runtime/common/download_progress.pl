# Prints "herd:bytes SIZE" with the total size of the files in its arguments, once a second and at the end of its input.
use strict;
use warnings;

$| = 1;
my $is_open = 1;
while ($is_open) {
  vec(my $readable = '', fileno STDIN, 1) = 1;
  if (select($readable, undef, undef, 1) > 0) {
    $is_open = sysread STDIN, my $ignored, 65536;
  }
  my $bytes = 0;
  $bytes += -s $_ || 0 for @ARGV;
  print "herd:bytes $bytes\n";
}

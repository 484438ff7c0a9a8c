# read_volume_file.pl VOLUME PATH: prints a regular file of at most 64 KiB, whose PATH below VOLUME has no link.
#
# A container can replace the file at any time, and merely opening a device can reboot the host. O_PATH refers to a file
# without opening it, which Bash cannot do. Every Debian system has perl-base. Source: open(2).
use strict;
use Fcntl qw(O_NOFOLLOW O_NONBLOCK O_RDONLY);

my $O_PATH = 010000000;
my $max_bytes = 64 << 10;
my ($volume, $path) = @ARGV;

sub path_of { return '/proc/self/fd/' . fileno(shift) }

sysopen(my $entry, "$volume/", $O_PATH) or exit 1;
for my $name (split m{/}, $path) {
  $name ne '..' && -d $entry or exit 1;
  sysopen(my $child, path_of($entry) . "/$name", $O_PATH | O_NOFOLLOW) or exit 1;
  $entry = $child;
}

-f $entry or exit 1;
sysopen(my $file, path_of($entry), O_RDONLY | O_NONBLOCK) or exit 1; # the owner of a lease could delay this
defined read($file, my $text, $max_bytes + 1) or exit 1;
length $text <= $max_bytes or exit 1;
print $text;

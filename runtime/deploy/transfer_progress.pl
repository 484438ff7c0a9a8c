# Copies the output of `rsync --info=progress2`, with a line "BYTES PERCENT%" instead of its progress, at most once a
# second. rsync reports after every file, and ends such a report with a carriage return. A line may come from another
# host, so this keeps only the end of a long one.
use strict;
use warnings;

$| = 1;
my ($rest, $shown_at) = ('', 0);
while (sysread STDIN, my $chunk, 65536) {
  my @lines = split /[\r\n]/, $rest . $chunk, -1;
  $rest = substr pop(@lines), -4096;
  for my $line (@lines) {
    if ($line =~ /^\s*(\d+)\s+(\d+)%/) {
      print "$1 $2%\n" if time != $shown_at;
      $shown_at = time;
    } elsif ($line ne '') {
      print "$line\n";
    }
  }
}

# list_volume.pl DIRECTORY: prints a line for each file below DIRECTORY, and for each subdirectory that has one:
#
#   file|directory IDENTITY SIZE MODIFIED visible|hidden NAME
#
# IDENTITY consists of the inode and its time of birth, because ext4 reuses inodes at once. An entry is hidden if a
# part of its path starts with a dot. NAME is percent-encoded. A missing DIRECTORY is empty. Fails if DIRECTORY
# cannot be read.
#
# After `$first_entries`, it prints `more`. It then continues until `$max_entries` or for `$max_further_seconds`, and
# prints `incomplete` if that was not enough.
#
# A container can replace an entry at any time, so this follows no link, and opens only directories.
# Sources: open(2) and statx(2), which Perl has no function for.
use strict;
use Config;
use Errno qw(ENOENT);
use Fcntl qw(O_DIRECTORY O_NOFOLLOW O_RDONLY);

my $first_entries = 10_000;
my $max_entries = 100_000;
my $max_further_seconds = 5;
my $max_depth = 64;
my $entries = 0;
my ($deadline, $is_incomplete);

my %statx_by_architecture = (x86_64 => 332, aarch64 => 291);
my $SYS_statx = $statx_by_architecture{$Config{archname} =~ s/-.*//r};
my ($AT_FDCWD, $AT_SYMLINK_NOFOLLOW, $STATX_BTIME) = (-100, 0x100, 0x800);

sub path_of { return '/proc/self/fd/' . fileno(shift) }

# Returns the time at which an entry was created, or 0 if its file system does not record that.
sub birth_of {
  my ($path) = @_;
  my $result = "\0" x 256;
  $SYS_statx && syscall($SYS_statx, $AT_FDCWD, $path, $AT_SYMLINK_NOFOLLOW, $STATX_BTIME, $result) == 0 or return 0;
  my ($mask, $seconds, $nanoseconds) = unpack 'L @80 q L', $result;
  return $mask & $STATX_BTIME ? "$seconds.$nanoseconds" : 0;
}

sub print_entry {
  my ($type, $path, $name, $is_hidden) = @_;
  my ($inode, $size, $modified) = (lstat $path)[1, 7, 9];
  defined $inode or return;
  $name =~ s/([^A-Za-z0-9._-])/sprintf '%%%02X', ord $1/ge;
  print join(' ', $type, "$inode:" . birth_of($path), $size, $modified, $is_hidden ? 'hidden' : 'visible', $name), "\n";
}

# Counts another entry, and returns whether it may still be listed.
sub admit_entry {
  if (++$entries == $first_entries + 1) {
    print "more\n";
    $deadline = time + $max_further_seconds;
  }
  $is_incomplete = $entries > $max_entries || ($deadline && time > $deadline);
  return !$is_incomplete;
}

# Prints what is below an open directory. Returns whether it has a file of its own.
sub list_directory {
  my ($directory, $depth, $is_in_hidden) = @_;
  my $has_file;
  opendir(my $names, path_of($directory)) or die "cannot list a directory: $!\n";
  while (!$is_incomplete && defined(my $name = readdir $names)) {
    next if $name eq '.' || $name eq '..' || ($depth == 0 && $name =~ /^\.herd-volume|^lost\+found\z/);
    admit_entry() or last;
    my $path = path_of($directory) . "/$name";
    my $is_hidden = $is_in_hidden || $name =~ /^\./;
    lstat $path or next;
    if (-f _ || -l _) {
      print_entry('file', $path, $name, $is_hidden);
      $has_file = 1;
    } elsif (-d _ && $depth < $max_depth && sysopen(my $child, $path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW)) {
      print_entry('directory', $path, $name, $is_hidden) if list_directory($child, $depth + 1, $is_hidden);
    }
  }
  return $has_file;
}

sysopen(my $root, "$ARGV[0]/", O_RDONLY | O_DIRECTORY) or exit($! == ENOENT ? 0 : 1);
list_directory($root, 0, 0);
print "incomplete\n" if $is_incomplete;

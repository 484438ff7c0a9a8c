# Reads paths that each end with a NUL byte, and prints the first that has an extended attribute in the namespace
# `trusted`. Only a process with CAP_SYS_ADMIN sees those, which the jail of rsync does not allow.
# Sources: xattr(7) and llistxattr(2), which Perl has no function for.
use strict;
use Config;

my $SYS_llistxattr = $Config{archname} =~ /^x86_64/ ? 195 : $Config{archname} =~ /^aarch64/ ? 12 : die "unknown CPU\n";
my $names = "\0" x 65536;    # XATTR_LIST_MAX
my $found = '';
$/ = "\0";
while (my $path = <STDIN>) {
  chomp $path;
  my $size = syscall($SYS_llistxattr, $path, $names, length $names);
  $found ||= $path if $size > 0 && substr($names, 0, $size) =~ /(\A|\0)trusted\./;
}
print $found;

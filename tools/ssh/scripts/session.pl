# perl session.pl DIRECTORY SCRIPT: the host's side of a session, which session.h describes. It carries the files and
# the streams of concurrent commands over its own standard streams, and starts no process for them. It needs only
# perl-base. DIRECTORY has the shared files, and is deleted once the caller has gone and all commands have ended.
#
# `bash DIRECTORY/SCRIPT --serve` runs the commands. It reads a line "ID INPUT OUTPUT ERRORS" for each, with the paths
# of its streams, and prints "ID STATUS" when it has ended. DIRECTORY/ID has its files, and its words in `arguments`.
use strict;
use warnings;
use Fcntl qw(F_SETFL O_NONBLOCK);

my ($directory, $script) = @ARGV;
my $chunk_bytes = 65536;
my $max_frame_bytes = 1 << 20; # a pipe holds 16 pages, which have at most 64 KiB

my %commands;    # the running ones, by ID
my %failures;    # why the files of a command are incomplete, by ID
my ($requests, $statuses);                     # the pipes to and from SCRIPT; $requests is closed when the caller goes
my ($received, $received_statuses) = ('', ''); # incomplete frames and lines

# The signals are caught so that the secrets are always deleted. Unlike ignoring them, this is not inherited.
$SIG{$_} = sub { } for qw(HUP INT PIPE TERM);
END { remove_tree($directory) if defined $requests }

sub remove_tree {
  my ($path) = @_;
  return if unlink $path;
  opendir(my $entries, $path) or return;
  remove_tree("$path/$_") for grep { $_ ne '.' && $_ ne '..' } readdir $entries;
  rmdir $path;
}

# Returns the ends for reading and for writing.
sub open_pipe {
  pipe(my $reader, my $writer) or die "cannot create a pipe: $!\n";
  return ($reader, $writer);
}

sub is_connected { return defined fileno $requests }

# The commands go on. Their input ends and their writes fail, as if each had had a connection of its own.
sub disconnect {
  close $requests;
  delete @$_{qw(input output errors)} for values %commands;
}

sub send_frame {
  my ($type, $id, $payload) = @_;
  return unless is_connected();
  print STDOUT "$type $id ", length $payload, "\n", $payload or disconnect();
}

# --- The caller's frames ---

# Returns the full path, whose parents then exist.
sub prepare_path {
  my ($path) = @_;
  mkdir "$directory/" . substr($path, 0, pos $path) while $path =~ m{/}g;
  return "$directory/$path";
}

sub write_file {
  my ($id, $path, $mode, $bytes) = @_;
  my $file;
  my $is_written = open($file, '>', prepare_path($path)) && chmod(oct $mode, $file) && print $file $bytes;
  $failures{$id} //= "cannot write $directory/$path: $!" unless $is_written && close $file;
}

sub link_file {
  my ($id, $existing, $path) = @_;
  link("$directory/$existing", prepare_path($path)) or $failures{$id} //= "cannot write $directory/$path: $!";
}

sub start_command {
  my ($id, $words) = @_;
  write_file($id, "$id/arguments", '600', $words);
  if (my $failure = delete $failures{$id}) {
    send_frame('errors', $id, "$failure\n");
    return end_command($id, 2);
  }

  my ($its_input, $input) = open_pipe();
  my ($output, $its_output) = open_pipe();
  my ($errors, $its_errors) = open_pipe();
  fcntl($_, F_SETFL, O_NONBLOCK) for $input, $output, $errors;
  my @its_ends = ($its_input, $its_output, $its_errors);
  $commands{$id} = { input => $input, output => $output, errors => $errors, its_ends => \@its_ends, unsent => '' };
  syswrite $requests, join(' ', $id, map { "/proc/$$/fd/" . fileno $_ } @its_ends) . "\n";
}

sub add_input {
  my ($id, $bytes) = @_;
  my $command = $commands{$id} or return;
  $command->{unsent} .= $bytes;
  $command->{has_all_input} = $bytes eq '';
  pass_input($command);
}

my %handlers = (
  ping => sub { send_frame('pong', $_[0], '') },
  file => sub { write_file($_[0], split(/\0/, $_[1], 3)) },
  link => sub { link_file($_[0], split(/\0/, $_[1])) },
  run => \&start_command,
  input => \&add_input,
);

sub read_frames {
  return disconnect() unless sysread(STDIN, $received, $chunk_bytes, length $received);
  while (is_connected() && (my $end = index($received, "\n")) >= 0) {
    my ($type, $id, $size) = split / /, substr($received, 0, $end);
    return if length $received < $end + 1 + $size;
    substr($received, 0, $end + 1, '');
    $handlers{$type}->($id, substr($received, 0, $size, ''));
  }
}

# --- The commands' streams ---

sub pass_input {
  my ($command) = @_;
  return unless $command->{input};
  substr($command->{unsent}, 0, syswrite($command->{input}, $command->{unsent}) // 0, '');
  delete $command->{input} if $command->{has_all_input} && $command->{unsent} eq '';
}

# Sends what the pipe `output` or `errors` has now.
sub pass_output {
  my ($id, $stream) = @_;
  my $pipe = $commands{$id}{$stream} or return;
  my $bytes;
  send_frame($stream, $id, $bytes) if sysread($pipe, $bytes, $max_frame_bytes);
}

# This does not wait for the end of the pipes, because a daemon may have inherited them.
sub end_command {
  my ($id, $status) = @_;
  pass_output($id, $_) for qw(output errors);
  delete $commands{$id};
  remove_tree("$directory/$id");
  send_frame('exit', $id, $status);
}

sub read_statuses {
  exit unless sysread($statuses, $received_statuses, $chunk_bytes, length $received_statuses);
  end_command($1, $2) while $received_statuses =~ s/\A(\d+) (\d+)\n//;
}

# --- The session ---

sub start_script {
  my ($its_requests, $own_requests) = open_pipe();
  ($statuses, my $its_statuses) = open_pipe();
  my $pid = fork;
  if (defined $pid && $pid == 0) {
    open(STDIN, '<&', $its_requests) && open(STDOUT, '>&', $its_statuses) or die "cannot redirect bash: $!\n";
    exec('bash', "$directory/$script", '--serve') or die "cannot run bash: $!\n";
  }
  $requests = $own_requests;
  die "cannot run bash: $!\n" unless defined $pid;
}

# Returns the bit vector of select(2).
sub bits_of {
  my $bits = '';
  vec($bits, fileno $_, 1) = 1 for grep { defined } @_;
  return $bits;
}

sub is_among {
  my ($handle, $bits) = @_;
  return defined $handle && vec($bits, fileno $handle, 1);
}

$| = 1;
start_script();
send_frame('ready', 0, '');
while (1) {
  # The caller waits while a command has not taken its input, so that this process holds little of it.
  my @behind = grep { $_->{input} && $_->{unsent} ne '' } values %commands;
  my $caller = is_connected() && !@behind ? \*STDIN : undef;
  my $readable = bits_of($caller, $statuses, map { @$_{qw(output errors)} } values %commands);
  my $writable = bits_of(map { $_->{input} } @behind);
  next if select($readable, $writable, undef, undef) <= 0;

  pass_input($_) for @behind;
  for my $id (keys %commands) {
    pass_output($id, $_) for grep { is_among($commands{$id}{$_}, $readable) } qw(output errors);
  }
  read_statuses() if is_among($statuses, $readable);
  read_frames() if is_connected() && is_among($caller, $readable);
}

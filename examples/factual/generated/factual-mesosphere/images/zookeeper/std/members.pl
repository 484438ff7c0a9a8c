#!/usr/bin/perl
# Changes the membership of the ensemble, one server at a time and only while all remaining members are serving.
#
#   zookeeper-members DESIRED plan       Show the changes. DESIRED has the form 1@zk1,2@zk2,4@zk5
#   zookeeper-members DESIRED apply      Apply them. Must run in the container of a member
#
# These commands print the initial member list for server N at startup:
#
#   zookeeper-members DESIRED first N    The disk is empty
#   zookeeper-members DESIRED again N    The stored list does not contain server N
#   zookeeper-members DESIRED earlier N  The data predates dynamic configuration
#
# A new server must be running before it is added. Until then it is an observer, so its failure does not affect the
# quorum. A departing server is removed from the ensemble first and stopped afterwards, with --leave.
#
# Exit status: 0 success, 1 failure, 2 usage error, 3 another step is required first. The reason is printed.
use strict;
use warnings;
use IO::Socket::INET;

require '/usr/local/lib/zookeeper-client.pl';

$| = 1;
my ($desired, $operation, $own) = @ARGV;
my %desired = map { /^(\d+)\@([A-Za-z0-9.-]+)$/ ? ($1, $2) : () } split /,/, $desired // '';
if (!%desired || ($operation // '') !~ /^(plan|apply|first|again|earlier)$/) {
    print "zookeeper-members: invalid arguments; see the header of $0\n";
    exit 2;
}

my @others = grep { $_ ne ($own // '') } sort keys %desired;

my $locked;    # set while the lock is held, so that every exit releases it
sub exit_with { my $code = shift; print "@_\n"; eval { delete_node('/herd/lock') } if $locked; exit $code }

# All members use the same ports.
my ($client, $peer, $election) = ($ENV{PORT_CLIENT} // 2181, $ENV{PORT_PEER} // 2888, $ENV{PORT_ELECTION} // 3888);

sub server_line { my ($id, $name, $role) = @_; "server.$id=$name:$peer:$election:$role;$client" }
sub line_of { my ($id, $role) = @_; server_line($id, $desired{$id}, $role) }

# --- Bootstrapping ---
#
# An empty server must not form a quorum from its own list while the servers that have data are down, because they would
# come back as a second ensemble. A new ensemble therefore starts only after all of its servers have confirmed to each
# other that they are empty.
#
# A server records each caller before it replies "empty". A server that has all replies may thus start, because all
# others know about it. A server that is still waiting then finds a ZooKeeper without a quorum on that port, and knows
# from its record that it was empty.

my $empty_marker = '/run/zookeeper/met';    # the file with suffix .N records that server N is empty

sub receive_from {
    my ($socket, $seconds) = @_;
    setsockopt $socket, SOL_SOCKET, SO_RCVTIMEO, pack('l!l!', $seconds, 0);
    return <$socket> // '';
}

# Answers the handshakes of other servers on the client port. Runs in a child process.
sub serve_handshakes {
    my $listener = IO::Socket::INET->new(LocalPort => $client, Listen => 9, ReuseAddr => 1) or exit 1;
    while (my $caller = $listener->accept) {
        if (receive_from($caller, 1) =~ /^empty (\d+)$/) { open my $note, '>', "$empty_marker.$1" }
        print $caller "empty\n";
    }
}

sub query_server {
    my ($id, $question) = @_;
    my $socket = connect_to("$desired{$id}:$client") or return '';
    print $socket $question;
    return receive_from($socket, 5);
}

sub confirmed_empty {
    my ($id) = @_;
    return query_server($id, "empty $own\n") eq "empty\n"
        || -e "$empty_marker.$id" && query_server($id, 'srvr') =~ /ZooKeeper/;
}

# Prints the live member list, if a server is serving. This server is appended as an observer if it is not in the list.
sub print_live_members {
    open_session(map { "$desired{$_}:$client" } @others) or return 0;
    my @members = members() or return 0;
    print server_line($_->{id}, $_->{name}, $_->{role}), "\n" for @members;
    print line_of($own, 'observer'), "\n" if !grep { $_->{id} eq $own } @members;
    return 1;
}

sub print_desired { print line_of($_, 'participant'), "\n" for sort keys %desired }

sub again {
    until (print_live_members()) { sleep 1 }
}

sub earlier { print_live_members() or print_desired() }

sub first {
    my ($logged, %seen) = '';
    unlink glob "$empty_marker.*";
    $SIG{PIPE} = 'IGNORE';    # a peer may have closed the connection
    my $responder = fork // die "cannot fork\n";
    if (!$responder) { serve_handshakes(); exit }
    my $found;
    until ($found = print_live_members()) {
        my @missing = grep { !($seen{$_} ||= confirmed_empty($_)) } @others or last;
        my $names = join ' ', map { $desired{$_} } @missing;
        print STDERR "zookeeper: a new ensemble starts only when all of its servers are up; waiting for: $names\n"
            if $names ne $logged;
        $logged = $names;
        sleep 1;
    }
    kill 'KILL', $responder;
    waitpid $responder, 0;
    print_desired() if !$found;
}

# --- Membership changes ---

# Returns the pending changes. Additions come first, so that the ensemble never shrinks unnecessarily, and the leader is
# removed last.
sub changes {
    my ($leader) = @_;
    my %live = map { $_->{id} => $_ } grep { $_->{role} eq 'participant' } members();
    my @add  = map { {how => 'add', id => $_, name => $desired{$_}} }
        grep { !$live{$_} } sort { $a <=> $b } keys %desired;
    my @out  = map { {how => 'remove', id => $_, name => $live{$_}{name}} }
        grep { !$desired{$_} } sort { $a <=> $b } keys %live;
    my @moved = grep { $live{$_} && $live{$_}{name} ne $desired{$_} } keys %desired;
    exit_with(1, "server $_ is $live{$_}{name} in the ensemble, but is declared as $desired{$_}; "
        . 'a server ID cannot be reassigned') for @moved;
    return (@add, (grep { $_->{name} ne $leader } @out), (grep { $_->{name} eq $leader } @out));
}

# wait_until TEST: polls TEST, which returns a problem or an empty string. Exits with status 3 after 60 seconds.
sub wait_until {
    my ($test) = @_;
    my $deadline = uptime() + 60;    # a single poll can take seconds
    my $reason;
    while (uptime() < $deadline) {
        $reason = eval { $test->() } // $@ or return;
        sleep 1;
    }
    exit_with(3, "timed out: $reason");
}

# Returns why a server cannot be added yet. An observer is in sync with the leader once it is serving.
sub new_server_problem {
    my ($name) = @_;
    return "cannot resolve $name; run the service's script on this host first" if !gethostbyname $name;
    return read_metrics("$name:$client")->{zk_server_state}
        ? '' : "$name is not serving yet; run the service's script on that host first";
}

sub change {
    my ($change) = @_;
    print "$change->{how} $change->{name} (server $change->{id})\n";
    if ($change->{how} eq 'add') {
        my $problem = new_server_problem($change->{name});
        print "waiting: $problem\n" if $problem;    # it reconnects by itself after a leader change
        wait_until(sub { new_server_problem($change->{name}) });
        reconfigure(line_of($change->{id}, 'participant'), '');
    } else {
        reconfigure('', $change->{id});
    }
}

# Opens a session with the local server, because only its password is available in this container.
sub session {
    open_session("127.0.0.1:$client") or return 'the local server has no quorum';
    authenticate() if $operation eq 'apply';
    return '';
}

my $lock = 'members of the ensemble';

# Returns why the membership cannot be changed now, and the leader. Departing members are allowed to be down.
sub check_remaining_members {
    my %stays = reverse %desired;
    my %voter = voters();
    return check_ensemble(grep { !$stays{$_} } keys %voter);
}

sub apply {
    create_node('/herd', '');
    create_node('/herd/lock', $lock) or (get_node('/herd/lock') // '') eq $lock
        or exit_with(3, 'a member is being replaced (' . (get_node('/herd/lock') // 'another host')
            . ' holds the rolling-update lock); try again later');
    $locked = 1;
    while (1) {
        my ($problem, $leader);
        # Each step opens a new session, because a change can trigger a leader election.
        wait_until(sub { session() || do { ($problem, $leader) = check_remaining_members(); $problem } });
        my ($next) = changes($leader) or last;
        # Removing the leader drops the connection before the reply. The next iteration reads the result.
        eval { change($next); 1 } or $@ eq "connection lost\n" or die $@;
        close_session();
    }
    delete_node('/herd/lock');
}

if (my $start = {first => \&first, again => \&again, earlier => \&earlier}->{$operation}) {
    $start->();
    exit 0;
}
my $problem = session();
exit_with(3, $problem) if $problem;
if ($operation eq 'plan') {
    print "$_->{how} $_->{name} (server $_->{id})\n" for changes('');
} else {
    eval { apply(); 1 } or exit_with(1, "ZooKeeper: $@");
}

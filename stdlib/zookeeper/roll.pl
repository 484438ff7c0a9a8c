#!/usr/bin/perl
# Rolling-update gate. The service scripts call it before they stop a member of a quorum, and again with the outcome.
#
#   zookeeper-roll [KIND] SERVERS take ARGS     Check that HOST may be stopped, and take the lock
#   zookeeper-roll [KIND] SERVERS works ARGS    Record that HOST is healthy, and release the lock
#   zookeeper-roll [KIND] SERVERS failed ARGS   Record that the new definition failed and was rolled back
#   zookeeper-roll [KIND] SERVERS back ARGS     Record a rollback of a definition that was never tested
#   zookeeper-roll [KIND] SERVERS join ARGS     Check that HOST may start for the first time
#   zookeeper-roll [KIND] SERVERS leave ARGS    Check that HOST may be removed permanently
#   zookeeper-roll [KIND] SERVERS data ARGS     Check that /data belongs to HOST
#   zookeeper-roll [KIND] SERVERS break ARGS    Release the lock, and delete the records of hosts that are not in ARGS
#
# ARGS is SERVICE HOST DEFINITION SECONDS MEMBERS, where MEMBERS is HOST@ADDRESS:PORT,... for the service. SERVERS is
# host:port,host:port,... for the ZooKeeper ensemble.
#
# KIND is --member when ZooKeeper itself is updated; its leader is then updated last. KIND is --quorum for services that
# are configured with a quorum size, such as Mesos masters. For those, departing members must be removed before any
# other change. If the quorum size grows, running members must receive it before new ones join, or two quorums might not
# overlap. If it stays the same, new members join first, so that a quorum is running while the rest are replaced.
#
# If HERD_IS_LEADER is set, HOST is the leader of its service, and is updated last. If HERD_IS_BROKEN is set, HOST does
# not work, so it does not wait for the health of the others.
#
# State in ZooKeeper: /herd/lock contains "HOST SERVICE" of the lock holder, or a note that the membership is being
# changed. /herd/SERVICE@HOST contains the definition that HOST runs, or "failed" and the definition that failed. With
# --quorum, the quorum size follows, as in "DEFINITION quorum 2"; records from older scripts lack it.
#
# Exit status: 0 allowed, 2 usage error, 3 not allowed within SECONDS. The reason is printed.
use strict;
use warnings;

require '/usr/local/lib/zookeeper-client.pl';

# --- Operations ---

my ($member, $quorum, @servers, $service, $host, $definition, %peer);

sub record_of { "/herd/$service\@$_[0]" }

# Returns the other hosts that have a record for the service.
sub others { sort grep { $_ ne $host } map { /^\Q$service\E\@(.*)/ ? $1 : () } children('/herd') }

sub record_on     { get_node(record_of($_[0])) // '' }
sub definition_on { record_on($_[0]) =~ s/ quorum \d+$//r }
sub quorum_on     { record_on($_[0]) =~ / quorum (\d+)$/ ? $1 : '' }

sub quorum_size { int(keys(%peer) / 2) + 1 }

# Returns those of the given hosts that may use a different quorum size. An equal definition implies an equal size.
sub with_other_quorum {
    return grep { quorum_on($_) ne quorum_size() && definition_on($_) ne $definition } @_;
}

# Returns the hosts that have a record but are no longer declared. They may or may not still be running.
sub departed { grep { !$peer{$_} } others() }

sub departed_problem {
    my ($other) = @_;
    return "$other was removed from $service but may still run it; run the script with --leave there first, "
        . "or use --break-lock if $other is permanently lost";
}

# Returns the voters that the script does not list, because the new container could not resolve them. Returns nothing if
# no voter is listed, since an adopted ensemble may use entirely different names.
sub unknown_members {
    my @unknown = grep { !$peer{$_} } @_;
    return @unknown < @_ ? @unknown : ();
}

# Returns the members that must start first because the running ones have a quorum only together with HOST. Returns
# nothing if they cannot join until HOST has the new quorum size.
sub required_new_members {
    return if with_other_quorum($host, others());
    my @absent = sort grep { $_ ne $host && !connect_to($peer{$_}) } keys %peer;
    return keys(%peer) - @absent == quorum_size() ? @absent : ();
}

# Returns whether no quorum can depend on HOST. A ZooKeeper member that still serves may only have a bad health check.
sub is_broken {
    return 0 if !$ENV{HERD_IS_BROKEN};
    my %voter = $member ? voters() : ();
    return !($voter{$host} && read_metrics($voter{$host})->{zk_server_state});
}

# Returns why HOST must not be stopped now, or an empty string.
sub stop_blocker {
    my ($problem, $leader, @voters) = check_ensemble($member ? $host : ());
    my @unknown = $member ? unknown_members(@voters) : ();
    return "@unknown " . (@unknown > 1 ? 'are' : 'is')
        . ' in the ensemble but not in this script; use the latest generated directory, '
        . "or run core/$service-members.sh first if the host was removed from the source" if @unknown;
    # Hosts without a record are ignored: they are about to be added.
    for my $other (others()) {
        return departed_problem($other) if $quorum && !$peer{$other};
        return "the new definition failed on $other; fix it there first"
            if definition_on($other) eq "failed $definition";
    }
    return '' if is_broken();

    return $problem if $problem;
    my ($unreachable) = grep { $peer{$_} && !connect_to($peer{$_}) } others();
    return "$unreachable is unreachable" if $unreachable;
    my @needed = $quorum ? required_new_members() : ();
    return "stopping $host would lose the quorum; run this script on @needed first" if @needed;
    my @followers = $member && $leader eq $host ? @voters : $ENV{HERD_IS_LEADER} ? grep { $peer{$_} } others() : ();
    my @before = grep { $_ ne $host && definition_on($_) ne $definition } @followers;
    return @before ? "$host is the leader and is updated last, after @before" : '';
}

sub lock_owner { get_node('/herd/lock') // '' }

sub release {
    delete_node('/herd/lock') if lock_owner() eq "$host $service";
}

sub lock_problem {
    my ($owner) = @_;
    return 'the rolling-update lock was just released' if !$owner;
    return "$2 is being replaced on $1, which holds the rolling-update lock" if $owner =~ /^(\S+) (\S+)$/;
    return "the $owner are being changed under the rolling-update lock; "
        . 'if that was interrupted, run core/*-members.sh again';
}

# Checks before taking the lock, so that a waiting host does not block others, and checks again with the lock held.
sub take {
    my $reason = stop_blocker();
    return $reason if $reason;
    create_node('/herd', '');
    if (!create_node('/herd/lock', "$host $service") && lock_owner() ne "$host $service") {
        return lock_problem(lock_owner());
    }
    $reason = stop_blocker();
    release() if $reason;
    return $reason;
}

# Writes this host's record, and releases the lock if it has it. A member that is down may need the lock for its repair,
# and `take` keeps the others from stopping meanwhile.
sub release_and_record {
    my ($record) = @_;
    create_node('/herd', '');
    put_node(record_of($host), $record) if $record;
    release();
    return '';
}

# Like release_and_record, but appends the quorum size that HOST now uses. After a failure, that is the previous size.
sub release_with_quorum {
    my ($record, $number) = @_;
    return release_and_record($quorum && $number ? "$record quorum $number" : $record);
}

sub check_join {
    my @departed = $quorum ? departed() : ();
    return departed_problem($departed[0]) if @departed;
    my @earlier = $quorum ? with_other_quorum(others()) : ();
    return @earlier
        ? "@earlier must have the new quorum size before another member joins; run this script there first"
        : '';
}

# Deletes this host's record. A ZooKeeper member must have been removed from the ensemble first.
sub leave {
    return "$host is still a member of the ensemble; run core/$service-members.sh on a remaining host"
        if $member && grep { $_->{name} eq $host } members();
    delete_node(record_of($host));
    return '';
}

# Compares /data/myid with the declared ZK_SERVER_ID. The check is local and needs no ensemble.
sub check_data {
    my $own = $ENV{ZK_SERVER_ID};
    open my $file, '<', '/data/myid' or return '';
    chomp(my $there = <$file> // '');
    return '' if !$member || $there eq $own;
    return "the data belongs to server $there (myid), but $host is server $own; mount the disk of server $own, or, if "
        . "server $there is correct, give $host the number $there in herd.lock, "
        . 'delete the generated directory and rebuild';
}

sub break_lock {
    my @forgotten = %peer ? departed() : ();
    delete_node(record_of($_)) for @forgotten;
    delete_node('/herd/lock');
    print "forgot @forgotten\n" if @forgotten;
    return '';
}

my %operations = (
    data   => \&check_data,
    join   => \&check_join,
    leave  => \&leave,
    take   => \&take,
    works  => sub { release_with_quorum($definition, quorum_size()) },
    failed => sub { release_with_quorum("failed $definition", quorum_on($host)) },
    back   => sub { release_and_record('') },
    break  => \&break_lock,
);

sub run_operation {
    my ($operation) = @_;
    return check_data() if $operation eq 'data';
    # Without a quorum there is no lock, and nothing that the first start or the repair of a member could break.
    my $needs_no_lock = $operation eq 'join' || ($operation eq 'take' && $member && $ENV{HERD_IS_BROKEN});
    open_session(@servers) or return $needs_no_lock ? '' : 'the ensemble has no quorum';
    my $reason = eval { $operations{$operation}->() } // "ZooKeeper: $@";
    close_session();
    chomp $reason;
    return $reason;
}

my $kind = @ARGV && $ARGV[0] =~ /^--(member|quorum)$/ ? $1 : '';
shift @ARGV if $kind;
$member = $kind eq 'member';
$quorum = $kind eq 'quorum';
my ($servers, $operation, $seconds, $peers);
($servers, $operation, $service, $host, $definition, $seconds, $peers) = @ARGV;
%peer = map { split /\@/, $_, 2 } split /,/, $peers // '';
if (!$operation || !$operations{$operation} || ($operation ne 'break' && !defined $seconds)) {
    print "zookeeper-roll: invalid arguments; see the header of $0\n";
    exit 2;
}
@servers = split /,/, $servers;
my $deadline = uptime() + ($seconds // 0);
my $reason;
while ($reason = run_operation($operation)) {
    last if uptime() >= $deadline;
    sleep 1;
}
print "$reason\n" if $reason;
exit($reason ? 3 : 0);

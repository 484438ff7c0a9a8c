# A minimal ZooKeeper client for zookeeper-roll and zookeeper-members. It needs only perl-base, which is in Debian's
# slim images, and starts in milliseconds, whereas the Java client takes a second and a heap for each call.
use strict;
use warnings;
use IO::Socket::INET;

my $timeout = 3;    # seconds to wait for one reply
my %endpoint;        # host:port of each server, by name

# Returns the uptime in seconds. Deadlines use it because the wall clock can jump.
sub uptime {
    open my $file, '<', '/proc/uptime' or die "cannot read /proc/uptime\n";
    return (split ' ', <$file>)[0];
}

# --- Wire protocol: length-prefixed messages of big-endian integers and strings ---

my %operation = (
    create => 1, delete => 2, get => 4, set => 5, list => 8, reconfigure => 16, authenticate => 100, close => -11
);
my %error     = (-101 => 'no node', -102 => 'not allowed', -110 => 'exists', -13 => 'no quorum for the new members');
my $session;

sub encode_string { pack 'N/a*', $_[0] }

sub read_exactly {
    my ($size) = @_;
    my $data = '';
    while (length $data < $size) {
        sysread $session, $data, $size - length $data, length $data or die "connection lost\n";
    }
    return $data;
}

sub message { read_exactly(unpack 'N', read_exactly(4)) }

# call OPERATION, BODY: sends a request and returns the body of the reply. Dies with the name of the error.
sub call {
    my ($name, $body) = @_;
    syswrite $session, encode_string(pack('NN', 1, $operation{$name}) . $body) or die "connection lost\n";
    my $answer = message();
    my $code   = unpack 'l>', substr $answer, 12, 4;
    die(($error{$code} // "error $code") . "\n") if $code;
    return substr $answer, 16;
}

sub connect_to {
    my ($server) = @_;
    my $socket = IO::Socket::INET->new(PeerAddr => $server, Timeout => $timeout) or return;
    setsockopt $socket, SOL_SOCKET, SO_RCVTIMEO, pack('l!l!', $timeout, 0);
    return $socket;
}

# Opens a session with the first server that grants one, and returns whether any did. Only servers in a quorum do.
sub open_session {
    %endpoint = map { /^(.*):/ ? ($1, $_) : () } @_;
    for my $server (@_) {
        $session = connect_to($server) or next;
        # Fields: protocol version, last zxid, timeout in ms, session ID, password.
        syswrite $session, encode_string(pack('Nq>Nq>', 0, 0, 10_000, 0) . encode_string("\0" x 16) . "\0");
        my $answer = eval { message() } or next;
        return 1 if unpack 'x4N', $answer;
    }
    return 0;
}

sub close_session { eval { call('close', '') }; close $session }

# --- Znodes ---

sub get_node {
    my ($path) = @_;
    my $answer = eval { call('get', encode_string($path) . "\0") };
    return unpack 'N/a*', $answer if defined $answer;
    return if $@ eq "no node\n";
    die $@;
}

# Returns the names of a node's children, or nothing if the node does not exist.
sub children {
    my ($path) = @_;
    my $answer = eval { call('list', encode_string($path) . "\0") };
    return unpack 'N/(N/a*)', $answer if defined $answer;
    return if $@ eq "no node\n";
    die $@;
}

# create_node PATH, VALUE: returns whether the node was created. Its ACL is world:anyone, like that of Mesos's nodes.
sub create_node {
    my ($path, $value) = @_;
    my $open_acl = pack('NN', 1, 31) . encode_string('world') . encode_string('anyone');
    return 1 if eval { call('create', encode_string($path) . encode_string($value) . $open_acl . pack 'N', 0) };
    return 0 if $@ eq "exists\n";
    die $@;
}

sub put_node {
    my ($path, $value) = @_;
    create_node($path, $value) or call('set', encode_string($path) . encode_string($value) . pack 'l>', -1);
}

sub delete_node {
    my ($path) = @_;
    eval { call('delete', encode_string($path) . pack 'l>', -1); 1 } or $@ eq "no node\n" or die $@;
}

# --- Ensemble state ---

# Returns a server's `mntr` metrics. The hash is empty if it is unreachable, and lacks `zk_server_state` without a
# quorum.
sub read_metrics {
    my ($server) = @_;
    my $socket = connect_to($server) or return {};
    syswrite $socket, 'mntr';
    return {map { /^(\w+)\t(.*)$/ ? ($1, $2) : () } <$socket>};
}

# Returns the members in the ensemble's live configuration, each with its ID, name, role and client port.
sub members {
    my ($text) = @_;
    my $line = qr/^server\.(\d+)=([^:;]+):\d+:\d+(?::(\w+))?(?:;(?:.*:)?(\d+))?/;
    return map { /$line/ ? {id => $1, name => $2, role => $3 // 'participant', port => $4 // 2181} : () }
        split /\n/, $text // get_node('/zookeeper/config') // '';
}

# Returns HOST:PORT of each voter, by name. ZooKeeper 3.4 has no configuration node, so the given servers are used.
sub voters {
    my %voter = map { $_->{name} => $endpoint{$_->{name}} // "$_->{name}:$_->{port}" }
        grep { $_->{role} eq 'participant' } members();
    return %voter ? %voter : %endpoint;
}

# Authenticates as the superuser, which `reconfigure` requires. start.sh creates the local server's password, and a
# follower forwards the authenticated identity to the leader.
sub authenticate {
    open my $file, '<', '/run/zookeeper/password'
        or die "this server has no superuser password because it runs an older image\n";
    chomp(my $password = <$file>);
    call('authenticate', pack('N', 0) . encode_string('digest') . encode_string("super:$password"));
}

sub reconfigure {
    my ($joining, $leaving) = @_;
    my $none = pack 'l>', -1;
    call('reconfigure',
         ($joining ? encode_string($joining) : $none) . ($leaving ? encode_string($leaving) : $none)
         . $none . pack 'q>', -1);
}

# check_ensemble HOST...: returns the reason why no member may be stopped now (empty if one may), the leader, and the
# voters. The given HOSTs are allowed to be down.
sub check_ensemble {
    my %may_be_down  = map { $_ => 1 } @_;
    my %voter   = voters();
    my @voters  = sort keys %voter;
    my %metrics = map { $_ => read_metrics($voter{$_}) } @voters;
    my %state   = map { $_ => $metrics{$_}{zk_server_state} // '' } @voters;
    return ('', '') if grep { $_ eq 'standalone' } values %state;
    my @leaders = grep { $state{$_} eq 'leader' } @voters;
    my @down  = grep { !$state{$_} && !$may_be_down{$_} } @voters;
    my $followers = grep { $_ eq 'follower' } values %state;
    my $problem =
        @down       ? "@down " . (@down > 1 ? 'are' : 'is') . ' in the ensemble but not serving'
      : @leaders != 1 ? 'the ensemble has ' . (@leaders ? "several leaders: @leaders" : 'no leader')
      : $metrics{$leaders[0]}{zk_synced_followers} < $followers ? 'a follower has not caught up with the leader'
      :                                                           '';
    return ($problem, $leaders[0] // '', @voters);
}

1;

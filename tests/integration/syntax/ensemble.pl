#!/usr/bin/perl
# Unit tests of check_ensemble for ensembles that no other test runs: ZooKeeper 3.4, and non-default ports.
use strict;
use warnings;

require './stdlib/zookeeper/client.pl';

my ($config, %state, $failed);
{
    no warnings qw(redefine once);
    *get_node   = sub { $config };
    *connect_to = sub { };
    *read_metrics = sub { $state{$_[0]} ? {zk_server_state => $state{$_[0]}, zk_synced_followers => 2} : {} };
}

# is LABEL, EXPECTED, HOST...: checks the reported problem when the HOSTs are allowed to be down.
sub is {
    my ($what, $expected, @spared) = @_;
    my ($problem) = check_ensemble(@spared);
    return if $problem eq $expected;
    print "$what: '$problem', expected '$expected'\n";
    $failed = 1;
}

open_session('a:2181', 'b:2181', 'c:2181');    # fails to connect, but registers the servers
%state = ('a:2181' => 'leader', 'b:2181' => 'follower');
is('ZooKeeper 3.4 with one of three dead', 'c is in the ensemble but not serving');
is('the dead one itself',                  '', 'c');
$state{'c:2181'} = 'follower';
is('ZooKeeper 3.4, all up', '');
%state = ('a:2181' => 'standalone');
is('a standalone server', '');

open_session('127.0.0.1:2182');
$config = join "\n", map { "server.$_->[0]=$_->[1]:2888:3888:participant;$_->[2]" }
    [1, 'a', 2182], [2, 'b', '0.0.0.0:2182'], [3, 'c', 2182];
%state = ('a:2182' => 'leader', 'b:2182' => 'follower', 'c:2182' => 'follower');
is('clients on another port', '');
delete $state{'b:2182'};
is('one is dead', 'b is in the ensemble but not serving');
is('one is dead, and leaves', '', 'b');
exit($failed // 0);

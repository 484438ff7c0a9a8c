<<< embedded: stdlib/zookeeper/members.pl >>>

<<< embedded: stdlib/zookeeper/roll.pl >>>

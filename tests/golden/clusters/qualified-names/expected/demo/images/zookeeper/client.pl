<<< embedded: stdlib/zookeeper/client.pl >>>

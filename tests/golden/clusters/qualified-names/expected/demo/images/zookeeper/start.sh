<<< embedded: stdlib/zookeeper/start.sh >>>

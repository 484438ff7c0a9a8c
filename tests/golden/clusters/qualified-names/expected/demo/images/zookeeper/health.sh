<<< embedded: stdlib/zookeeper/health.sh >>>

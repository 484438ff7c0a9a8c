<<< embedded: stdlib/zookeeper/exporter.sh >>>

<<< embedded: stdlib/mesos/image/start.sh >>>

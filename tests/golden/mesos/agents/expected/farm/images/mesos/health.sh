<<< embedded: stdlib/mesos/image/health.sh >>>

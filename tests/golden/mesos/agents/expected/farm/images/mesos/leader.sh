<<< embedded: stdlib/mesos/leader.sh >>>

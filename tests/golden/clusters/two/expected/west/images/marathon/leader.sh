<<< embedded: stdlib/marathon/image/leader.sh >>>

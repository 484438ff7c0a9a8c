<<< embedded: stdlib/pull/pull.sh >>>

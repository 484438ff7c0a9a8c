<<< embedded: stdlib/ruby/start.sh >>>

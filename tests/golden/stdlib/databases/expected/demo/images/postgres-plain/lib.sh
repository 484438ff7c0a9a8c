<<< embedded: stdlib/postgres/image/lib.sh >>>

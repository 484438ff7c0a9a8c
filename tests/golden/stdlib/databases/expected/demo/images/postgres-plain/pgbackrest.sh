<<< embedded: stdlib/postgres/image/pgbackrest.sh >>>

<<< embedded: stdlib/postgres/image/backup.sh >>>

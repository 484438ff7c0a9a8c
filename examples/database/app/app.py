"""A page that stores its visits in PostgreSQL and counts them in Valkey. libpq reads the PG* variables."""
import os
from contextlib import closing

import psycopg2
import redis

cache = redis.Redis(os.environ["VALKEY_HOST"], password=os.environ["VALKEY_PASSWORD"], socket_timeout=2)


def application(environ, start_response):
    text = "OK"
    if environ["PATH_INFO"] != "/health":
        with closing(psycopg2.connect("connect_timeout=2")) as connection, connection:
            connection.cursor().execute("INSERT INTO visits DEFAULT VALUES")
        text = f"This is visit number {cache.incr('visits')}."
    start_response("200 OK", [("Content-Type", "text/plain; charset=utf-8")])
    return [f"{text}\n".encode()]

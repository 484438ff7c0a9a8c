"""A page that counts its visits in PostgreSQL. libpq reads PGHOST, PGDATABASE, PGUSER and PGPASSWORD."""
from contextlib import closing

import psycopg2


def query(statement):
    with closing(psycopg2.connect("connect_timeout=5")) as connection, connection:
        cursor = connection.cursor()
        cursor.execute(statement)
        return cursor.fetchone()[0]


def application(environ, start_response):
    status, text = "404 Not Found", "Not found"
    if environ["PATH_INFO"] == "/health":
        # This query needs the password and the table.
        status, text = "200 OK", query("SELECT 'OK' WHERE NOT EXISTS (SELECT FROM visits LIMIT 0)")
    elif environ["PATH_INFO"] == "/":
        visits = query("INSERT INTO visits DEFAULT VALUES; SELECT count(*) FROM visits")
        status, text = "200 OK", f"Hello from herdc! This is visit number {visits}."
    start_response(status, [("Content-Type", "text/plain; charset=utf-8")])
    return [f"{text}\n".encode()]

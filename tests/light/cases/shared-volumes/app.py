"""A web app with a SQLite database. POST /N inserts the row N, and GET / returns the version."""
import os
import sqlite3
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def execute(statement, *values):
    with closing(sqlite3.connect("/data/notes.db", timeout=30, isolation_level=None)) as database:
        database.execute(statement, values)


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        version = os.environ["VERSION"]
        self.send_response(500 if version == "broken" else 200)
        self.end_headers()
        self.wfile.write(version.encode())

    def do_POST(self):
        execute("INSERT INTO notes VALUES (?)", int(self.path[1:]))
        self.do_GET()


execute("PRAGMA journal_mode = WAL")
execute("CREATE TABLE IF NOT EXISTS notes (number INTEGER)")
ThreadingHTTPServer(("", 8080), Handler).serve_forever()

"""A web service that stores rows in Postgres. It responds to POST /N only after it has committed the row N."""

import signal
import sys
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from queue import Empty, LifoQueue

import psycopg2

# A login costs far more CPU time than a row. A connection that fails does not return here.
idle: LifoQueue[psycopg2.extensions.connection] = LifoQueue()


def connect() -> psycopg2.extensions.connection:
    password = Path("/run/secrets/db_password").read_text(encoding="utf-8").strip()
    connection = psycopg2.connect(host="db", user="postgres", password=password, connect_timeout=2)
    connection.autocommit = True
    return connection


def query(statement: str, *values: int) -> str:
    try:
        connection = idle.get_nowait()
    except Empty:
        connection = connect()
    cursor = connection.cursor()
    cursor.execute(statement, values)
    rows = "".join(f"{row[0]}\n" for row in cursor)
    idle.put(connection)
    return rows


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        if self.path == "/rows":
            self.respond(query("select id from orders"))
        else:
            self.respond(Path("/etc/greeting").read_text(encoding="utf-8"))

    def do_POST(self) -> None:
        self.respond(query("insert into orders (id) values (%s) returning id", int(self.path[1:])))

    def respond(self, text: str) -> None:
        self.send_response_only(HTTPStatus.OK)
        self.end_headers()
        self.wfile.write(text.encode())


signal.signal(signal.SIGTERM, lambda *_: sys.exit())
ThreadingHTTPServer(("", 8000), Handler).serve_forever()

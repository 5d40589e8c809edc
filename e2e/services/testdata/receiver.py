"""Serves the manual's receiver. VARIANT selects the state of the connection."""

import json
import os
import traceback
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg
from psycopg.rows import dict_row

VARIANT = os.environ["VARIANT"]

# MANUAL


def take_from_stock(connection: psycopg.Connection, note: str) -> None:
    connection.execute("UPDATE stock SET taken = taken + 1, note = %s", [json.dumps(note)])
    if note == "fail":
        raise RuntimeError("the work fails")


class Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        headers = {name.lower(): value for name, value in self.headers.items()}
        # The connection's own context manager would commit what the receiver has left open.
        with closing(psycopg.connect(os.environ["DATABASE_URL"], autocommit=VARIANT == "autocommit")) as connection:
            if VARIANT == "dict_row":
                connection.row_factory = dict_row
            if VARIANT == "earlier_query":
                connection.execute("SELECT 1")
            try:
                status = receive(connection, os.environ["SECRET"], headers, body)
            except Exception:
                traceback.print_exc()
                connection.commit()  # The next user of a pooled connection would commit what wasn't rolled back.
                status = 503
        self.send_response(status)
        self.end_headers()


ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()

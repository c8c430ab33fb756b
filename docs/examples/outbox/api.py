"""POST /orders stores an order, and tells other services about it."""
import json
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg

from events import publish


def place(order: str) -> None:
    with psycopg.connect(os.environ["DATABASE_URL"]) as db:  # one transaction
        db.execute("insert into orders values (%s)", [json.loads(order)["id"]])
    publish(order)


class Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        try:
            place(self.rfile.read(int(self.headers["Content-Length"])).decode())
            self.send_response(201)
        except Exception as error:
            self.log_error("%s", error)
            self.send_response(503)
        self.end_headers()


ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()

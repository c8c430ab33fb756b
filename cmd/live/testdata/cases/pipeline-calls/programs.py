"""billing calls ledger by HTTP, and each has its own table "done". The program in CARELESS goes on after an error."""
import os
import sys
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, HTTPServer
from urllib.request import urlopen

import psycopg

from orders import orders

NAME = sys.argv[1]


def run(sql: str, *values: str) -> None:
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as db:
        db.execute(sql, values)


def store(order: str) -> None:
    run("insert into done values (%s) on conflict do nothing", order)


def attempt(work: Callable[[], object]) -> None:
    try:
        work()
    except (OSError, psycopg.Error):
        if os.environ.get("CARELESS") != NAME:
            raise


class Ledger(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        attempt(lambda: store(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        self.send_response(204)
        self.end_headers()


if NAME == "migrate":
    run(open("schema.sql").read())
elif NAME == "ledger":
    HTTPServer(("", int(os.environ["PORT"])), Ledger).serve_forever()
else:
    for order, commit in orders():
        store(order)
        attempt(lambda: urlopen(os.environ["LEDGER"], order.encode()).close())
        commit()

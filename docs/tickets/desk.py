"""Takes bookings and cancellations by HTTP. The database numbers each booking, and events have only that number."""
import json
import os
import threading
import time
from http.server import BaseHTTPRequestHandler, HTTPServer

import psycopg

from topics import Writer

DATABASE = os.environ["DATABASE_URL"]
TOKEN = "a-token-for-tests"


def change(statement: str, value: str) -> int:
    """Changes a booking and stores its event, in one transaction."""
    with psycopg.connect(DATABASE) as db:
        [(booking, state)] = db.execute(statement + " returning id, state", [value]).fetchall()
        db.execute("insert into outbox (booking_id, state) values (%s, %s)", [booking, state])
    return int(booking)


class Desk(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        body = json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))) or "{}")
        if self.path == "/login":
            self.answer(200, {"token": TOKEN})
        elif self.headers["Authorization"] != "Bearer " + TOKEN:
            self.answer(401, {})
        elif self.path == "/bookings":
            self.answer(201, {"id": change("insert into bookings (guest, state) values (%s, 'booked')", body["guest"])})
        else:
            change("update bookings set state = 'cancelled' where id = %s", self.path.split("/")[2])
            self.answer(200, {})

    def answer(self, status: int, body: dict[str, object]) -> None:
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())


def relay() -> None:
    """Removes an event only after the broker has it. After an error, the process exits and is started again."""
    bookings, db = Writer("bookings"), psycopg.connect(DATABASE, autocommit=True)
    while True:
        for n, booking, state in db.execute("select n, booking_id, state from outbox order by n").fetchall():
            bookings.send(str(booking), {"booking_id": booking, "state": state})
            db.execute("delete from outbox where n = %s", [n])
        time.sleep(0.3)


threading.Thread(target=HTTPServer(("", int(os.environ["PORT"])), Desk).serve_forever, daemon=True).start()
relay()

"""Programs for the faults of real incidents. Usage: incidents.py NAME wrong|right"""

import json
import os
import sys
import time
import urllib.request
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Timer

import psycopg
from confluent_kafka import Consumer, Producer

Order = dict[str, str]
RIGHT = sys.argv[2] == "right"
KAFKA = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
INSERT = "insert into notes values (%(id)s, %(note)s) on conflict do nothing"


def consume(handle: Callable[[list[Order]], None]) -> None:
    consumer = Consumer(KAFKA | {"group.id": "notes", "enable.auto.commit": False, "auto.offset.reset": "earliest"})
    consumer.subscribe(["orders"])
    while True:
        if orders := [json.loads(m.value()) for m in consumer.consume(4, 0.2) if not m.error()]:
            handle(orders)
            consumer.commit(asynchronous=False)


def post(path: str, body: str, timeout: float | None = None) -> dict[str, object]:
    request = urllib.request.Request(os.environ["SEARCH_URL"] + path, body.encode(), {"Content-Type": "application/json"})
    with urllib.request.urlopen(request, timeout=timeout) as response:
        return json.load(response)


def closed(orders: list[Order]) -> None:
    """Wrong: takes a refused connection for a database that is not in use."""
    try:
        with psycopg.connect("postgresql://app@localhost:5432/shop") as db:
            db.cursor().executemany(INSERT, orders)
    except psycopg.OperationalError as error:
        if RIGHT or "Connection refused" not in str(error):
            raise


def failover(orders: list[Order]) -> None:
    """Wrong: tries the same connection again."""
    with psycopg.connect(autocommit=True) as db:
        while orders:
            try:
                db.execute(INSERT, orders[0])
                orders = orders[1:]
            except psycopg.errors.ReadOnlySqlTransaction:
                if RIGHT:
                    raise
                time.sleep(1)


def unstorable(orders: list[Order]) -> None:
    """Wrong: one bad order ends its batch."""
    with psycopg.connect(autocommit=True) as db:
        for order in orders:
            try:
                db.execute(INSERT, order)
            except psycopg.DataError:
                if not RIGHT:
                    return


def hang(orders: list[Order]) -> None:
    """Wrong: has no timeout."""
    post("/notes", json.dumps(orders), 5 if RIGHT else None)


def bulk(orders: list[Order]) -> None:
    """Wrong: checks only the status."""
    body = "".join(json.dumps(line) + "\n" for order in orders for line in ({"index": {"_id": order["id"]}}, order))
    while post("/notes/_bulk", body)["errors"] and RIGHT:
        time.sleep(1)


def send(body: bytes) -> bool:
    errors: list[object] = []
    producer = Producer(KAFKA)
    producer.produce("notes", body, json.loads(body)["note"], on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    return errors[0] is None


class Ordered(BaseHTTPRequestHandler):
    """Wrong: accepts a request whose record has failed, and sends that later."""

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        sent = send(body)
        if not sent and not RIGHT:
            Timer(20, send, [body]).start()
        self.send_response(202 if sent or not RIGHT else 503)
        self.end_headers()


if sys.argv[1] == "ordered":
    ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Ordered).serve_forever()
else:
    consume(globals()[sys.argv[1]])

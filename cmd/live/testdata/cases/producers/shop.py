"""Programs without group commits. The argument is a key of PROGRAMS."""

import json
import os
import sys
import time
from collections.abc import Callable
from functools import cache
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg
from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition

KAFKA = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}


def connect() -> psycopg.Connection:
    return psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)


@cache
def producer() -> Producer:
    return Producer(KAFKA)


def send(order: str) -> None:
    result: list[KafkaError | None] = []
    client = producer()
    client.produce("orders", order, on_delivery=lambda error, _: result.append(error))
    while not result:
        client.poll(0.01)
    if result[0]:
        raise KafkaException(result[0])


def store(db: psycopg.Connection, order: str) -> None:
    db.execute("insert into orders values (%s)", [json.loads(order)["id"]])


def dual_write(db: psycopg.Connection, order: str) -> None:
    store(db, order)
    send(order)


def outbox(db: psycopg.Connection, order: str) -> None:
    with db.transaction():
        store(db, order)
        db.execute("insert into outbox (payload) values (%s)", [order])


def serve(take: Callable[[psycopg.Connection, str], None]) -> None:
    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            order = self.rfile.read(int(self.headers["Content-Length"])).decode()
            try:
                with connect() as db:
                    take(db, order)
                self.send_response(201)
            except (psycopg.Error, KafkaException):
                self.send_response(503)
            self.end_headers()

    ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()


def relay(done: str) -> None:
    db = connect()
    while True:
        for seq, order in db.execute("select seq, payload from outbox where sent is null order by seq").fetchall():
            send(order)
            db.execute(done, [seq])
        time.sleep(0.5)


def consume(atomic: bool) -> None:
    db = connect()
    consumer = Consumer({**KAFKA, "group.id": "unused", "enable.auto.commit": False})
    consumer.assign([TopicPartition("orders", *row) for row in db.execute("select part, next from offsets")])
    db.autocommit = not atomic
    while True:
        record = consumer.poll(0.5)
        if record is not None and not record.error():
            db.execute("update offsets set next = %s where part = %s", [record.offset() + 1, record.partition()])
            store(db, record.value().decode())
            db.commit()


PROGRAMS: dict[str, Callable[[], None]] = {
    "dual-write": lambda: serve(dual_write),
    "outbox": lambda: serve(outbox),
    "marks": lambda: relay("update outbox set sent = now() where seq = %s"),
    "deletes": lambda: relay("delete from outbox where seq = %s"),
    "offsets": lambda: consume(atomic=True),
    "offset-first": lambda: consume(atomic=False),
}

PROGRAMS[sys.argv[1]]()

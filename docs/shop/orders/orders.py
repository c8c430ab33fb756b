"""Takes orders by HTTP. It stores each one together with an event, and relays these from its outbox to Kafka."""
import json
import os
import threading
import time
from http.server import BaseHTTPRequestHandler, HTTPServer

import psycopg
from confluent_kafka import KafkaError, Producer

DATABASE = os.environ["DATABASE_URL"]


class Orders(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        order = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        with psycopg.connect(DATABASE) as db:  # one transaction
            db.execute("insert into orders values (%s, %s)", [order["id"], order["cents"]])
            db.execute("insert into outbox (key, payload) values (%s, %s)", [order["id"], json.dumps(order)])
        self.send_response(201)
        self.end_headers()


def relay() -> None:
    """Removes an event only after the broker has it. After an error, the process exits and is started again."""
    producer = Producer({"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "enable.idempotence": True})
    db = psycopg.connect(DATABASE, autocommit=True)
    while True:
        for n, key, payload in db.execute("select n, key, payload from outbox order by n").fetchall():
            results: list[KafkaError | None] = []
            producer.produce("orders", payload, key, on_delivery=lambda error, _: results.append(error))
            producer.flush()
            if results != [None]:
                raise RuntimeError(results)
            db.execute("delete from outbox where n = %s and key = %s", [n, key])
        time.sleep(0.3)


threading.Thread(target=HTTPServer(("", int(os.environ["PORT"])), Orders).serve_forever, daemon=True).start()
relay()

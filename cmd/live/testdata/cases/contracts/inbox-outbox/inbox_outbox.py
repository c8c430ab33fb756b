"""Stores an invoice and queues an event in one transaction. A thread publishes the queue every few seconds.
Wrong: it commits its mark before it publishes."""
import json
import os
import sys
import threading
import time

import psycopg
from confluent_kafka import Producer

from events import BROKERS, events

wrong = sys.argv[1] == "wrong"
db = psycopg.connect(os.environ["DATABASE_URL"])


def fail(error: object) -> None:
    """Ends the process, unless there is no error."""
    if error:
        print(error, flush=True)
        os._exit(1)


def relay(seconds: int) -> None:
    own, producer = psycopg.connect(os.environ["DATABASE_URL"]), Producer(BROKERS)
    while True:
        queue = own.execute("update outbox set published_at = now() where published_at is null returning key, payload::text").fetchall()
        if wrong:
            own.commit()
        for key, payload in queue:
            producer.produce("invoice-issued", payload, key, on_delivery=lambda error, _: fail(error))
        producer.flush()
        own.commit()
        time.sleep(seconds)


threading.excepthook = fail
threading.Thread(target=relay, args=[int(sys.argv[2])], daemon=True).start()
for e in events():
    with db.transaction():
        if db.execute("insert into inbox values (%(id)s) on conflict do nothing", e).rowcount:
            number, = db.execute("insert into invoices (order_id, cents) values (%(id)s, %(cents)s) returning number", e).fetchone()
            db.execute("insert into outbox (key, payload) values (%s, %s)", [e["customer"], json.dumps({"invoice": number, "order": e["id"]})])

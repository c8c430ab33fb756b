"""A correct consumer that exits at each error."""
import json
import os
import signal

import psycopg
from confluent_kafka import Consumer, KafkaError, Producer

stopping: list[bool] = []
signal.signal(signal.SIGTERM, lambda *_: stopping.append(True))
db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
KAFKA = {"bootstrap.servers": "localhost:9092"}
out = Producer(KAFKA)
consumer = Consumer({**KAFKA, "group.id": "billing", "enable.auto.commit": False, "auto.offset.reset": "earliest"})
consumer.subscribe(["orders"])
errors: list[KafkaError] = []
while not stopping:
    orders = [r for r in consumer.consume(8, 0.5) if not r.error()]
    for order in orders:
        db.execute("insert into invoices values (%s) on conflict do nothing", (json.loads(order.value())["id"],))
        out.produce("invoices", order.value(), on_delivery=lambda error, _: errors.append(error) if error else None)
    out.flush()
    if errors:
        raise SystemExit(f"not sent: {errors[0]}")
    if orders:
        consumer.commit(asynchronous=False)
consumer.close()

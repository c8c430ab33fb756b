"""Forwards orders in batches, and exits at a failed write. The wrong one only logs that for a gift card."""
import json
import sys
from functools import partial

from confluent_kafka import Consumer, Producer

WRONG = sys.argv[1] == "wrong"
producer = Producer({"bootstrap.servers": "localhost:9092"})
consumer = Consumer({"bootstrap.servers": "localhost:9092", "group.id": "billing", "auto.offset.reset": "earliest",
                     "enable.auto.commit": False})
consumer.subscribe(["orders"])


def delivered(order, error, _):
    if error and WRONG and order["pays"] == "gift card":
        print("not sent:", error, flush=True)
    elif error:
        sys.exit(str(error))


while True:
    records = [r for r in consumer.consume(100, 0.5) if not r.error()]
    for r in records:
        producer.produce("invoices", r.value(), on_delivery=partial(delivered, json.loads(r.value())))
    producer.flush()
    if records:
        consumer.commit(asynchronous=False)

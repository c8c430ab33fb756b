"""Writes an invoice for each order. The arguments are a mistake, and "wrong" or "cured"."""
import os
import signal
import sys
import threading
import time

from confluent_kafka import Consumer, KafkaException, Producer

mistake, cured = sys.argv[1], sys.argv[2] == "cured"
batches, hurries = mistake == "no flush at shutdown", mistake == "does not wait for the response"
stores = cured and not batches
common = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "client.id": "billing"}
producer = Producer({"linger.ms": 60000 if batches else 5, **common})
consumer = Consumer({"group.id": "billing", "auto.offset.reset": "earliest",
                     "enable.auto.commit": not batches, "enable.auto.offset.store": not stores, **common})
consumer.subscribe(["orders"])
stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())


def check(error, _):
    if error:
        raise KafkaException(error)


while not stopping.is_set():
    for order in consumer.consume(1 if batches else 100, 0.2):
        check(order.error(), order)
        if not hurries:
            time.sleep(0.5)
        producer.produce("invoices", order.value(), on_delivery=check)
        if batches:
            if order.offset() % 10 == 9:
                producer.flush()
                consumer.commit(asynchronous=False)
        elif cured or not hurries:
            producer.flush()
        if stores:
            consumer.store_offsets(order)
if cured or not batches:
    producer.flush()
consumer.commit()
consumer.close()

"""Writes an invoice for each order. The arguments are a mistake, and "wrong" or "cured"."""
import os
import signal
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from kafka import KafkaConsumer, KafkaProducer

mistake, cured = sys.argv[1], sys.argv[2] == "cured"
hands_over, batches = mistake == "commits first", mistake == "no flush at shutdown"
common = {"bootstrap_servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "client_id": "billing"}
producer = KafkaProducer(acks=1 if mistake == "weak acks" and not cured else "all", linger_ms=60000 if batches else 0, **common)
consumer = KafkaConsumer("orders", group_id="billing", auto_offset_reset="earliest",
                         enable_auto_commit=not (batches or hands_over and cured), **common)
worker, stopping = ThreadPoolExecutor(1), threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())


def bill(order):
    time.sleep(0.5)
    producer.send("invoices", order.value).get()


while not stopping.is_set():
    for [order] in consumer.poll(200 if consumer.assignment() else 60000, max_records=1).values():  # joins within one poll
        if hands_over:
            work = worker.submit(bill, order)
            if cured:
                work.result()
                consumer.commit()
        elif batches:
            time.sleep(0.5)
            producer.send("invoices", order.value)
            if order.offset % 10 == 9:
                producer.flush()
                consumer.commit()
        elif mistake == "does not wait for the response" and not cured:
            producer.send("invoices", order.value)
        else:
            producer.send("invoices", order.value).get()
worker.shutdown()
if cured or not batches:
    producer.flush()
consumer.commit()
consumer.close()

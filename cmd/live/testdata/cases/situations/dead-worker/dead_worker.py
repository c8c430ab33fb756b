"""Consumes in a thread, beside a main thread that stands for a web server. The wrong one does not guard the start of that thread."""
import os
import sys
import threading

import requests
from confluent_kafka import Consumer

WRONG = sys.argv[1] == "wrong"


def work():
    consumer = Consumer({"bootstrap.servers": "localhost:9092", "group.id": "metrics", "auto.offset.reset": "earliest",
                         "enable.auto.offset.store": False})
    if WRONG:
        consumer.list_topics(timeout=10)
    try:
        consumer.list_topics(timeout=10)
        consumer.subscribe(["readings"])
        while True:
            reading = consumer.poll(1)
            if reading is not None and not reading.error():
                requests.post(os.environ["METRICS_URL"] + "/readings", data=reading.value(), timeout=10).raise_for_status()
                consumer.store_offsets(reading)
    finally:
        os._exit(1)


threading.Thread(target=work).start()
threading.Event().wait()

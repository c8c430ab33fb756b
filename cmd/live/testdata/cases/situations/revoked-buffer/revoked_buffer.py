"""A member of a KIP-848 group that sends its readings every 3 s. At a revocation, the wrong one commits without sending."""
import os
import sys
import time

import requests
from confluent_kafka import Consumer

WRONG = sys.argv[1] == "wrong"
consumer = Consumer({"bootstrap.servers": "localhost:9092", "group.id": "metrics", "auto.offset.reset": "earliest",
                     "group.protocol": "consumer",
                     "enable.auto.commit": False})
buffer: list[bytes] = []


def finish(sends):
    if buffer and sends:
        requests.post(os.environ["METRICS_URL"] + "/readings", data=b"\n".join(buffer), timeout=10).raise_for_status()
    if buffer:
        consumer.commit(asynchronous=False)
    buffer.clear()


consumer.subscribe(["readings"], on_revoke=lambda *_: finish(not WRONG), on_lost=lambda *_: buffer.clear())
while True:
    due = time.monotonic() + 3
    while time.monotonic() < due:
        reading = consumer.poll(0.5)
        if reading is not None and not reading.error():
            buffer.append(reading.value())
    finish(True)

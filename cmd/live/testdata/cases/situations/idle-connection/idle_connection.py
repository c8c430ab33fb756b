"""Keeps one connection to a service. After a long pause, the wrong one connects again at an error, but does not send again."""
import json
import os
import sys
import time
from http.client import HTTPConnection, HTTPException
from urllib.parse import urlsplit

from confluent_kafka import Consumer

WRONG = sys.argv[1] == "wrong"
consumer = Consumer({"bootstrap.servers": "localhost:9092", "group.id": "alerts", "auto.offset.reset": "earliest",
                     "enable.auto.offset.store": False, "auto.commit.interval.ms": 1000})
consumer.subscribe(["alarms"])
pager = HTTPConnection(urlsplit(os.environ["PAGER_URL"]).netloc, timeout=30)


def page(alarm: dict, first_after_pause: bool) -> None:
    while True:
        try:
            pager.request("POST", "/pages", json.dumps(alarm))
            response = pager.getresponse()
            response.read()
            if response.status == 200:
                return
        except (OSError, HTTPException):
            pager.close()
            if WRONG and first_after_pause:
                return print("connected again", flush=True)
        time.sleep(5)


last = time.monotonic()
while True:
    record = consumer.poll(1)
    if record is None or record.error():
        continue
    page(json.loads(record.value()), time.monotonic() - last > 1800)
    last = time.monotonic()
    consumer.store_offsets(record)

"""Sends the events of a poll in pairs, by two threads. The wrong one does not wait for the last event of a long, odd poll."""
import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor, wait
from urllib.request import urlopen

from confluent_kafka import Consumer, KafkaException

WRONG = sys.argv[1] == "wrong"
consumer = Consumer({"bootstrap.servers": "localhost:9092", "group.id": "audit", "auto.offset.reset": "earliest",
                     "enable.auto.commit": False})
consumer.subscribe(["events"])
threads = ThreadPoolExecutor(2)


def send(event):
    while True:
        try:
            return urlopen(os.environ["AUDIT_URL"] + "/events", event.value(), timeout=30).close()
        except OSError:
            time.sleep(5)


while True:
    events = [event for event in consumer.consume(100, 1) if not event.error()]
    for first in range(0, len(events), 2):
        sent = [threads.submit(send, event) for event in events[first:first + 2]]
        if not (WRONG and len(sent) == 1 and len(events) > 15):
            wait(sent)
    if events:
        try:
            consumer.commit(asynchronous=False)
        except KafkaException:
            pass  # the events come again, or the next commit makes up for it

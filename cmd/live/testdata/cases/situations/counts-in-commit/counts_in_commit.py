"""Books a parcel for each order, and exits at an error. The metadata of its commit counts the tries; the wrong one gives up after eight."""
import os
import sys

import requests
from confluent_kafka import Consumer, TopicPartition

WRONG = sys.argv[1] == "wrong"
consumer = Consumer({"bootstrap.servers": "localhost:9092", "group.id": "parcels", "auto.offset.reset": "earliest", "enable.auto.commit": False})
consumer.subscribe(["orders"])

while True:
    order = consumer.poll(1)
    if order is None or order.error():
        continue
    try:
        requests.post(os.environ["CARRIER_URL"] + "/parcels", data=order.value(), timeout=10).raise_for_status()
    except requests.RequestException:
        [last] = consumer.committed([TopicPartition("orders", order.partition())])
        tries = int(last.metadata or 0) + 1
        if tries < 8 or not WRONG:
            consumer.commit(offsets=[TopicPartition("orders", order.partition(), order.offset(), str(tries))], asynchronous=False)
            raise
    consumer.commit(order, asynchronous=False)

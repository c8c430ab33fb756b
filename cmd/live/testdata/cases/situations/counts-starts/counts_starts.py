"""Books a parcel for each order, and exits at an error. Redis counts the tries, and the wrong one gives up after eight."""
import os
import sys

import redis
import requests
from confluent_kafka import Consumer

WRONG = sys.argv[1] == "wrong"
tries = redis.Redis.from_url(os.environ["REDIS_URL"])
consumer = Consumer({"bootstrap.servers": "localhost:9092", "group.id": "parcels", "auto.offset.reset": "earliest", "enable.auto.commit": False})
consumer.subscribe(["orders"])

while True:
    order = consumer.poll(1)
    if order is None or order.error():
        continue
    try:
        requests.post(os.environ["CARRIER_URL"] + "/parcels", data=order.value(), timeout=10).raise_for_status()
    except requests.RequestException:
        if tries.incr(f"tries:{order.partition()}:{order.offset()}") < 8 or not WRONG:
            raise
    consumer.commit(order, asynchronous=False)

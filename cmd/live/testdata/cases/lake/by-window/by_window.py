"""Stores orders at every third minute of the clock, or at 6,000 records: one file for each partition.

With the argument "wrong", a rebalance clears all buffers, also of the partitions that the program keeps.
"""
import logging
import os
import signal
import sys
import threading
import time
import uuid
from collections import defaultdict

import boto3
from confluent_kafka import Consumer, KafkaError, KafkaException

WINDOW = 180
MAX_RECORDS = 6_000

s3 = boto3.client("s3", endpoint_url=os.environ["AWS_ENDPOINT_URL"])
buffers = defaultdict(list)


def on_revoke(_consumer, partitions):
    if sys.argv[1] == "wrong":
        buffers.clear()
    for p in partitions:  # their next owner reads these records again
        buffers.pop(p.partition, None)


def flush(consumer, window):
    folder = time.strftime("%Y-%m-%d/%H%M", time.gmtime(window * WINDOW))
    for partition, rows in sorted(buffers.items()):
        key = f"orders/{folder}/p{partition}-{uuid.uuid4().hex}.jsonl"
        s3.put_object(Bucket="lake", Key=key, Body=b"\n".join(rows) + b"\n")
    buffers.clear()
    try:
        for result in consumer.commit(asynchronous=False):
            if result.error:
                raise KafkaException(result.error)
    except KafkaException as error:
        if error.args[0].code() != KafkaError._NO_OFFSET:
            raise


def main():
    stopping = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    consumer = Consumer({
        "bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"],
        "group.id": "lake",
        "enable.auto.commit": False,
        "auto.offset.reset": "earliest",
        # A deployment should not stop the whole group.
        "partition.assignment.strategy": "cooperative-sticky",
    })
    consumer.subscribe(["orders"], on_revoke=on_revoke, on_lost=on_revoke)
    window = int(time.time() // WINDOW)
    try:
        while not stopping.is_set():
            message = consumer.poll(1.0)
            if message is not None:
                if not message.error():
                    if message.value() is not None:
                        buffers[message.partition()].append(message.value())
                elif message.error().fatal():
                    raise KafkaException(message.error())
                else:
                    logging.warning("consumer: %s", message.error())
            now = int(time.time() // WINDOW)
            if now != window or sum(map(len, buffers.values())) >= MAX_RECORDS:
                flush(consumer, window)
                window = now
        flush(consumer, window)
    finally:
        consumer.close()


if __name__ == "__main__":
    main()

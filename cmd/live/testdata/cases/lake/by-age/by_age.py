"""Stores orders as gzip files: at 1,500 records, or when the oldest has waited 8 minutes.

With the argument "wrong", the first attempt of an upload uses up its lines, so a retry stores an empty file.
"""
import gzip
import logging
import os
import signal
import sys
import threading
import time
import uuid

import boto3
from botocore.exceptions import BotoCoreError, ClientError
from confluent_kafka import Consumer, KafkaException, TopicPartition

MAX_RECORDS = 1_500
MAX_AGE = 480
ATTEMPTS = 7

s3 = boto3.client("s3", endpoint_url=os.environ["AWS_ENDPOINT_URL"])


def store(lines):
    """Returns once S3 has the file. Every attempt uses the same key."""
    key = f"orders/{time.strftime('%Y/%m/%d', time.gmtime())}/{uuid.uuid4()}.jsonl.gz"
    for attempt in range(1, ATTEMPTS + 1):
        try:
            s3.put_object(Bucket="lake", Key=key, Body=gzip.compress(b"".join(lines)))
            return
        except (BotoCoreError, ClientError) as error:
            if attempt == ATTEMPTS:
                raise
            logging.warning("upload of %s, attempt %d: %s", key, attempt, error)
            time.sleep(min(2 ** attempt, 60))


def flush(consumer, batch):
    lines = (m.value() + b"\n" for m in batch if m.value() is not None)
    store(lines if sys.argv[1] == "wrong" else list(lines))
    ends = {m.partition(): m.offset() + 1 for m in batch}
    offsets = [TopicPartition("orders", p, o) for p, o in ends.items()]
    for result in consumer.commit(offsets=offsets, asynchronous=False):
        if result.error:
            raise KafkaException(result.error)
    batch.clear()


def main():
    stopping = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    consumer = Consumer({
        "bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"],
        "group.id": "lake",
        "enable.auto.commit": False,
        "auto.offset.reset": "earliest",
    })
    batch, opened = [], 0.0

    def forget(_consumer, partitions):
        gone = {p.partition for p in partitions}
        batch[:] = [m for m in batch if m.partition() not in gone]

    consumer.subscribe(["orders"], on_revoke=forget, on_lost=forget)
    try:
        while not stopping.is_set():
            message = consumer.poll(1.0)
            if message is not None:
                if not message.error():
                    if not batch:
                        opened = time.monotonic()
                    batch.append(message)
                elif message.error().fatal():
                    raise KafkaException(message.error())
                else:
                    logging.warning("consumer: %s", message.error())
            if batch and (len(batch) >= MAX_RECORDS or time.monotonic() - opened >= MAX_AGE):
                flush(consumer, batch)
        if batch:
            flush(consumer, batch)
    finally:
        consumer.close()


if __name__ == "__main__":
    main()

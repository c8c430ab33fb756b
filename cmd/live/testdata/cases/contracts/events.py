"""The Kafka side of the programs: a correct loop that commits after each batch."""
import json
import os
from collections.abc import Iterator

from confluent_kafka import Consumer

BROKERS = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}


def events() -> Iterator[dict]:
    """Yields the value of each record."""
    consumer = Consumer({**BROKERS, "group.id": "service", "auto.offset.reset": "earliest", "enable.auto.commit": False})
    consumer.subscribe(["events"])
    while True:
        batch = [message for message in consumer.consume(10, 0.1) if not message.error()]
        for message in batch:
            yield json.loads(message.value())
        if batch:
            consumer.commit(asynchronous=False)

"""The Kafka side of the Python programs."""
import json
import os
from collections.abc import Callable, Iterator

from confluent_kafka import Consumer


def orders() -> Iterator[tuple[str, Callable[[], object]]]:
    """Yields the ID of each order, and a function that commits it."""
    consumer = Consumer({
        "bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "group.id": "billing",
        "auto.offset.reset": "earliest", "enable.auto.commit": False,
    })
    consumer.subscribe(["orders"])
    while True:
        message = consumer.poll(0.2)
        if message is not None and not message.error():
            yield json.loads(message.value())["id"], lambda: consumer.commit(message, asynchronous=False)

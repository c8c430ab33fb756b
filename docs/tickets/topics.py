"""Writes and reads JSON events. An error ends the process."""
import json
import os
from collections.abc import Iterator
from typing import Any

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer

BROKERS = os.environ["KAFKA_BOOTSTRAP_SERVERS"]


class Writer:
    def __init__(self, topic: str) -> None:
        self.topic, self.producer = topic, Producer({"bootstrap.servers": BROKERS, "enable.idempotence": True})

    def send(self, key: str, event: dict[str, Any]) -> None:
        """Returns when the broker has the event."""
        results: list[KafkaError | None] = []
        self.producer.produce(self.topic, json.dumps(event), key, on_delivery=lambda error, _: results.append(error))
        self.producer.flush()
        if results[0] is not None:
            raise RuntimeError(results)


def events(topic: str, group: str) -> Iterator[dict[str, Any]]:
    """Commits each event when the caller asks for the next."""
    consumer = Consumer({"bootstrap.servers": BROKERS, "group.id": group, "auto.offset.reset": "earliest",
                         "enable.auto.commit": False, "allow.auto.create.topics": True})
    consumer.subscribe([topic])
    while True:
        message = consumer.poll(1)
        if message is None:
            continue
        if message.error():
            raise KafkaException(message.error())
        yield json.loads(message.value() or "")
        consumer.commit(message=message, asynchronous=False)

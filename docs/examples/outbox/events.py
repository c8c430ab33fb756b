"""Publishes events to Kafka."""
import os

from confluent_kafka import KafkaError, KafkaException, Producer

producer = Producer({"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]})


def publish(order: str) -> None:
    """Returns when Kafka has the event, and raises an error otherwise."""
    result: list[KafkaError | None] = []
    producer.produce("orders", order, on_delivery=lambda error, _: result.append(error))
    while not result:
        producer.poll(0.01)
    if result[0]:
        raise KafkaException(result[0])

"""A KIP-848 member that copies records. Arguments: its topic or pattern, and whether it commits "before" or "after"."""
import os
import sys

from confluent_kafka import Consumer, KafkaError, Message, Producer


def delivered(error: KafkaError | None, _: Message) -> None:
    if error:
        os._exit(1)


def main(topic: str, commits: str) -> None:
    at = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
    consumer = Consumer({**at, "group.id": "copy", "auto.offset.reset": "earliest",
                         "group.protocol": "consumer", "enable.auto.commit": False})
    producer = Producer(at)
    consumer.subscribe([topic])
    while True:
        record = consumer.poll(0.2)
        if record is None or record.error():
            continue
        if commits == "before":
            consumer.commit(record, asynchronous=False)
        producer.produce("copies", record.value(), on_delivery=delivered)
        producer.flush()
        if commits == "after":
            consumer.commit(record, asynchronous=False)


main(*sys.argv[1:])

"""Writes each order to the topic archive. The argument says whether it commits "first" or "last"."""
import os
import sys

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer

servers = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
consumer = Consumer({"group.id": "archive", "auto.offset.reset": "earliest", "enable.auto.commit": False, **servers})
producer = Producer({"enable.idempotence": True, **servers})
consumer.subscribe(["orders"])
while True:
    records = [record for record in consumer.consume(500, 0.2) if not record.error()]
    if not records:
        continue
    if sys.argv[1] == "first":
        consumer.commit(asynchronous=False)
    results: list[KafkaError | None] = []
    for record in records:
        producer.produce("archive", record.value(), record.key(), on_delivery=lambda error, _, seen=results: seen.append(error))
    producer.flush()
    if any(results):
        raise KafkaException(next(filter(None, results)))
    if sys.argv[1] == "last":
        consumer.commit(asynchronous=False)

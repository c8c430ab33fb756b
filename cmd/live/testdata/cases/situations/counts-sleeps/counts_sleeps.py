"""Sends an invoice for each order. The wrong one goes on after 12,000 polls of 10 ms without a delivery report."""
import itertools
import sys

from confluent_kafka import Consumer, KafkaError, Producer

WRONG = sys.argv[1] == "wrong"
KAFKA = {"bootstrap.servers": "localhost:9092"}
producer = Producer(KAFKA)
consumer = Consumer({**KAFKA, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False})
consumer.subscribe(["orders"])


def send(invoice: bytes) -> None:
    reports: list[KafkaError | None] = []
    producer.produce("invoices", invoice, on_delivery=lambda error, _: reports.append(error))
    for _ in range(12_000) if WRONG else itertools.count():
        producer.poll(0.01)
        if reports == [None]:
            return
        if reports:
            raise SystemExit(f"not sent: {reports}")
    producer.purge()


while True:
    order = consumer.poll(1)
    if order is not None and not order.error():
        send(order.value())
        consumer.commit(order, asynchronous=False)

"""Books orders, payments and refunds in one ledger. The argument is a mistake of the last handler, or "correct"."""
import logging
import os
import signal
import sys
import threading

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer

mistake = sys.argv[1]
servers = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
producer = Producer(servers)
consumer = Consumer({"group.id": "ledger", "auto.offset.reset": "earliest", "enable.auto.offset.store": False, **servers})
stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())


def book(kind: str, record: Message) -> None:
    results: list[KafkaError | None] = []
    producer.produce("ledger", record.value(), key=record.key(), headers={"kind": kind}, on_delivery=lambda error, _: results.append(error))
    producer.flush()
    if results[0]:
        raise KafkaException(results[0])


def on_order(record: Message) -> None:
    book("sale", record)


def on_payment(record: Message) -> None:
    book("payment", record)


def on_refund(record: Message) -> None:
    try:
        book("refund", record)
    except KafkaException:
        if mistake != "logs":
            raise
        logging.exception("refund not booked")


handlers = {"orders": on_order, "payments": on_payment, "refunds": on_refund}
consumer.subscribe(list(handlers))
while not stopping.is_set():
    record = consumer.poll(0.2)
    if record is not None and not record.error():
        handlers[record.topic()](record)
        consumer.store_offsets(record)
consumer.close()

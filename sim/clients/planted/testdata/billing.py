"""Writes an invoice or a dead letter for each order, with a thread for each partition. The argument names a mistake."""
import os
import sys
from concurrent.futures import ThreadPoolExecutor

from kafka import KafkaConsumer, KafkaProducer
from kafka.errors import KafkaError

mistake, brokers = sys.argv[1], os.environ["KAFKA_BOOTSTRAP_SERVERS"]
consumer = KafkaConsumer("orders", group_id="billing", bootstrap_servers=brokers, enable_auto_commit=False, auto_offset_reset="earliest")
producer = KafkaProducer(bootstrap_servers=brokers)


def bill(orders):
    for order in orders:
        try:
            producer.send("invoices", order.value).get()
        except KafkaError:
            sent = producer.send("orders-dlq", order.value)
            producer.flush()
            if mistake != "dead-letter-unchecked":
                sent.get()


with ThreadPoolExecutor() as threads:
    while True:
        results = threads.map(bill, consumer.poll(60000).values())
        if mistake != "does-not-wait":
            list(results)
        consumer.commit()

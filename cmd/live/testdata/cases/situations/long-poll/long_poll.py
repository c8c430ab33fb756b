"""Scores each order, which takes a second, and sends the scores at the end of a poll. The right one lets its group wait for that."""
import sys
import time

from confluent_kafka import Consumer, KafkaException, Producer

# 500 orders take over 8 minutes, and the default of max.poll.interval.ms is 5.
INTERVAL = {"wrong": {}, "right": {"max.poll.interval.ms": 1200000}}[sys.argv[1]]
broker = {"bootstrap.servers": "localhost:9092"}
consumer = Consumer({**broker, **INTERVAL, "group.id": "scorer", "auto.offset.reset": "earliest", "enable.auto.commit": False})
producer = Producer(broker)
consumer.subscribe(["orders"])

while True:
    orders = [m for m in consumer.consume(500, 1) if not m.error()]
    if not orders:
        continue
    time.sleep(len(orders))
    errors = []
    for order in orders:
        producer.produce("scores", order.value(), order.key(), on_delivery=lambda error, _: errors.append(error))
    if producer.flush() or any(errors):
        sys.exit("a score was not written")
    try:
        consumer.commit(asynchronous=False)
    except KafkaException as error:
        print("not committed:", error, flush=True)

"""A consumer that keeps its offsets in a table. With the argument "atomic", an offset and its order are in one transaction."""

import json
import os
import sys

import psycopg
from confluent_kafka import Consumer, TopicPartition

db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
consumer = Consumer({"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "group.id": "unused", "enable.auto.commit": False})
consumer.assign([TopicPartition("orders", *row) for row in db.execute("select part, next from offsets")])
db.autocommit = sys.argv[1] != "atomic"
while True:
    record = consumer.poll(0.5)
    if record is not None and not record.error():
        db.execute("update offsets set next = %s where part = %s", [record.offset() + 1, record.partition()])
        db.execute("insert into orders values (%s)", [json.loads(record.value())["id"]])
        db.commit()

"""Five correct consumers. In each, a record can look committed before it is stored. The argument chooses one."""
import json
import os
import sqlite3
import sys
import time

import psycopg
from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaException, Producer, TopicPartition

INSERT = "insert into orders values (%s) on conflict do nothing"
consumer = Consumer({"bootstrap.servers": "localhost:9092", "group.id": "loader", "enable.auto.commit": False,
                     "auto.offset.reset": "earliest"})
db = None


def transact(*statements):
    global db
    while True:
        try:
            db = db or psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
            with db.transaction():
                return [db.execute(sql, values) for sql, *values in statements][-1]
        except psycopg.Error:
            db = db and db.close()
            time.sleep(5)


def commit():
    try:
        return all(not part.error for part in consumer.commit(asynchronous=False))
    except KafkaException:
        return False


def batches(**callbacks):
    consumer.subscribe(["orders"], **callbacks)
    while True:
        if batch := [record for record in consumer.consume(8, 1) if not record.error()]:
            yield batch


def id_of(record):
    return str(json.loads(record.value())["id"])


def offsets():
    """The table says where to go on. The commit to Kafka is only for a dashboard."""
    def seek(_, parts):
        stored = dict(transact(["select part, next from offsets"]).fetchall())
        consumer.assign([TopicPartition(p.topic, p.partition, stored.get(p.partition, OFFSET_BEGINNING)) for p in parts])

    advance = "insert into offsets values (%s, %s) on conflict (part) do update set next = greatest(offsets.next, excluded.next)"
    for batch in batches(on_assign=seek):
        commit()
        for record in batch:
            transact([INSERT, id_of(record)], [advance, record.partition(), record.offset() + 1])


def journal():
    """A record is on disk before its commit."""
    os.makedirs("state", exist_ok=True)
    disk = sqlite3.connect("state/journal.db", isolation_level=None)
    disk.execute("create table if not exists pending (id text)")

    def drain():
        for (key,) in disk.execute("select id from pending").fetchall():
            transact([INSERT, key])
            disk.execute("delete from pending where id = ?", [key])

    drain()
    for batch in batches():
        disk.executemany("insert into pending values (?)", [[id_of(record)] for record in batch])
        commit()
        drain()


def filters():
    for batch in batches():
        for record in batch:
            if json.loads(record.value())["paid"]:
                transact([INSERT, id_of(record)])
        commit()


def at_most_once():
    producer = Producer({"bootstrap.servers": "localhost:9092", "enable.idempotence": True})
    for batch in batches():
        if commit():
            for record in batch:
                producer.produce("invoices", record.value())
            producer.flush()


def transactions():
    """The offsets are sent before the records. Any error ends the process."""
    # After a new bootstrap, send_offsets_to_transaction can hang for ever: github.com/confluentinc/librdkafka/issues/5511
    producer = Producer({"bootstrap.servers": "localhost:9092", "transactional.id": "loader", "metadata.recovery.strategy": "none"})
    producer.init_transactions()
    for batch in batches():
        producer.begin_transaction()
        ends = {r.partition(): TopicPartition(r.topic(), r.partition(), r.offset() + 1) for r in batch}
        producer.send_offsets_to_transaction(list(ends.values()), consumer.consumer_group_metadata())
        for record in batch:
            producer.produce("invoices", record.value())
        producer.commit_transaction()


globals()[sys.argv[1]]()

"""A relay that reads the log by test_decoding.

It "waits" for the broker before it confirms, or it is "early". It "skips" if it starts at the end of the log, and it
"remembers" if it has a position from another database.
"""
import os
import sys
from contextlib import suppress

import psycopg2.errors
from confluent_kafka import Producer
from psycopg2.extras import LogicalReplicationConnection, ReplicationMessage

errors: list[object] = []
producer = Producer({"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]})


def send(m: ReplicationMessage) -> None:
    if m.payload.startswith(("table public.outbox: INSERT", "message:")):
        producer.produce("events", m.payload, on_delivery=lambda error, _: error and errors.append(error))
    elif m.payload.startswith("COMMIT"):
        if sys.argv[1] != "early":
            producer.flush()
            assert not errors, errors
        m.cursor.send_feedback(flush_lsn=m.data_start, force=True)


cursor = psycopg2.connect(os.environ["DATABASE_URL"], connection_factory=LogicalReplicationConnection).cursor()
with suppress(psycopg2.errors.DuplicateObject):
    cursor.create_replication_slot("relay", output_plugin="test_decoding")
cursor.execute("IDENTIFY_SYSTEM")
start = {"skips": cursor.fetchone()[2], "remembers": "1/0"}.get(sys.argv[1], "0/0")
cursor.start_replication("relay", decode=True, start_lsn=start)
cursor.consume_stream(send)

"""A relay that reads the log by SQL. With "peek" it is correct. With "get", reading a change also confirms it."""
import os
import sys
import time

import psycopg2
from confluent_kafka import Producer

errors: list[object] = []
producer = Producer({"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]})
db = psycopg2.connect(os.environ["DATABASE_URL"])
db.autocommit = True
c = db.cursor()
c.execute("""select pg_create_logical_replication_slot('relay', 'test_decoding')
    where not exists (select from pg_replication_slots where slot_name = 'relay')""")
while True:
    c.execute(f"select lsn, data from pg_logical_slot_{sys.argv[1]}_changes('relay', null, null)")
    changes = c.fetchall()
    for _, data in changes:
        if data.startswith("table public.outbox: INSERT"):
            producer.produce("events", data, on_delivery=lambda error, _: error and errors.append(error))
    producer.flush()
    assert not errors, errors
    if changes and sys.argv[1] == "peek":
        c.execute("select pg_replication_slot_advance('relay', %s)", (changes[-1][0],))
    time.sleep(0.2)

"""Exactly-once orders: upsert into a Delta table partitioned by load."""
import json
import os
import signal
import threading
import time
from contextlib import closing

import pyarrow as pa
from confluent_kafka import Consumer, Message
from deltalake import DeltaTable

URI = "s3://lake/delta_loads"
S3 = {"AWS_ENDPOINT_URL": os.environ["AWS_ENDPOINT_URL"], "AWS_ALLOW_HTTP": "true", "AWS_REGION": "us-east-1"}
LOAD = time.strftime("%Y%m%dT%H%M%S")
SCHEMA = pa.schema([("id", pa.string()), ("customer", pa.string()), ("load_id", pa.string())])
stop = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stop.set())


def upsert(batch: list[Message]) -> None:
    orders = {json.loads(m.value())["id"]: m.key().decode() for m in batch}
    rows = [{"id": i, "customer": key, "load_id": LOAD} for i, key in orders.items()]
    (DeltaTable(URI, storage_options=S3)
     .merge(pa.Table.from_pylist(rows, SCHEMA), "t.load_id = s.load_id AND t.id = s.id",
            source_alias="s", target_alias="t")
     .when_matched_update_all()
     .when_not_matched_insert_all()
     .execute())


def main() -> None:
    DeltaTable.create(URI, SCHEMA, mode="ignore", partition_by=["load_id"], storage_options=S3)
    consumer = Consumer({"bootstrap.servers": "localhost:9092", "group.id": "delta_loads",
                         "auto.offset.reset": "earliest", "enable.auto.commit": False})
    consumer.subscribe(["orders"])
    with closing(consumer):
        while not stop.is_set():
            if batch := [m for m in consumer.consume(500, 2) if not m.error()]:
                upsert(batch)
                consumer.commit(asynchronous=False)


if __name__ == "__main__":
    main()

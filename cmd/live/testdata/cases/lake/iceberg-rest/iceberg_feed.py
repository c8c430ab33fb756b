"""At-least-once orders: Iceberg appends with backoff and manifest merging (REST catalog)."""
import json
import os
import signal
import threading
import traceback
from contextlib import closing

import pyarrow as pa
from confluent_kafka import Consumer, Message
from pyiceberg.catalog import load_catalog
from pyiceberg.table import Table

S3 = {"s3.endpoint": os.environ["AWS_ENDPOINT_URL"], "s3.region": "us-east-1"}
SCHEMA = pa.schema([("id", pa.string())])
stop = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stop.set())


def append(table: Table, batch: list[Message]) -> None:
    data = pa.Table.from_pylist([json.loads(m.value()) for m in batch], SCHEMA)
    for attempt in range(4):
        try:
            table.refresh().append(data)
            return
        except Exception:
            if attempt == 3 or stop.wait(0.5 * 2**attempt):
                raise
            traceback.print_exc()


def main() -> None:
    catalog = load_catalog("lake", type="rest", uri="http://localhost:8181", **S3)
    catalog.create_namespace_if_not_exists("shop")
    table = catalog.create_table_if_not_exists(
        "shop.iceberg_feed", SCHEMA, location="s3://lake/iceberg_feed",
        properties={"commit.manifest-merge.enabled": "true", "commit.manifest.min-count-to-merge": "4"})
    consumer = Consumer({"bootstrap.servers": "localhost:9092", "group.id": "iceberg_feed",
                         "auto.offset.reset": "earliest", "enable.auto.commit": False})
    consumer.subscribe(["orders"])
    with closing(consumer):
        while not stop.is_set():
            if batch := [m for m in consumer.consume(500, 2) if not m.error()]:
                append(table, batch)
                consumer.commit(asynchronous=False)


if __name__ == "__main__":
    main()

"""At-least-once orders: write Parquet, register it in Iceberg, leave no orphans (REST catalog)."""
import json
import os
import signal
import threading
import uuid
from contextlib import closing

import pyarrow as pa
from confluent_kafka import Consumer, Message
from pyarrow import parquet
from pyiceberg.catalog import load_catalog
from pyiceberg.table import Table

S3 = {"s3.endpoint": os.environ["AWS_ENDPOINT_URL"], "s3.region": "us-east-1"}
SCHEMA = pa.schema([("id", pa.string())])
stop = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stop.set())


def publish(table: Table, batch: list[Message]) -> None:
    path = f"{table.location()}/data/{uuid.uuid4()}.parquet"
    data = pa.Table.from_pylist([json.loads(m.value()) for m in batch], SCHEMA)
    with table.io.new_output(path).create(overwrite=True) as out:
        parquet.write_table(data.sort_by("id"), out, compression="zstd")
    try:
        table.refresh().add_files([path], check_duplicate_files=False)
    except Exception:
        table.io.delete(path)
        raise


def main() -> None:
    catalog = load_catalog("lake", type="rest", uri="http://localhost:8181", **S3)
    catalog.create_namespace_if_not_exists("shop")
    table = catalog.create_table_if_not_exists(
        "shop.iceberg_files", SCHEMA, location="s3://lake/iceberg_files")
    consumer = Consumer({"bootstrap.servers": "localhost:9092", "group.id": "iceberg_files",
                         "auto.offset.reset": "earliest", "enable.auto.commit": False})
    consumer.subscribe(["orders"])
    with closing(consumer):
        while not stop.is_set():
            if batch := [m for m in consumer.consume(500, 2) if not m.error()]:
                publish(table, batch)
                consumer.commit(asynchronous=False)


if __name__ == "__main__":
    main()

"""Appends orders to a Delta table on S3, and then commits their offsets."""
import json

import deltalake
import pyarrow as pa
from confluent_kafka import Consumer, Message

URI = "s3://lake/orders"
OPTIONS = {"AWS_ALLOW_HTTP": "true", "AWS_REGION": "us-east-1"}
SCHEMA = pa.schema([("id", pa.string()), ("cents", pa.int64())])


def rows(batch: list[Message]) -> pa.Table:
    return pa.Table.from_pylist([json.loads(r.value()) for r in batch], SCHEMA)


def append(batch: list[Message]) -> None:
    table = deltalake.DeltaTable(URI, storage_options=OPTIONS)
    deltalake.write_deltalake(table, rows(batch), mode="append")


deltalake.DeltaTable.create(URI, SCHEMA, mode="ignore", storage_options=OPTIONS)
consumer = Consumer({
    "bootstrap.servers": "localhost:9092", "group.id": "lake", "enable.auto.commit": False, "auto.offset.reset": "earliest",
})
consumer.subscribe(["orders"])
while True:
    if batch := [r for r in consumer.consume(10, timeout=1) if not r.error()]:
        append(batch)
        consumer.commit(asynchronous=False)

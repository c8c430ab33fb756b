"""Writes the files in this folder. Needs pyarrow and fastavro. The tests compute the same rows."""

import decimal
import uuid

import fastavro
import pyarrow as pa
import pyarrow.parquet as pq

ROWS = [
    {
        "id": 4700000000 + i,
        "price": decimal.Decimal(i - 5) / 4,
        "note": f"n{i % 7}" if i % 3 else None,
        "items": [{"sku": j} for j in range(i % 3)],
        "tags": {"a": i / 2},
        "paid": i % 19 > 1,
        "ref": uuid.UUID(int=i),
    }
    for i in range(120)
]

TABLE = pa.Table.from_pylist(
    [{**row, "ref": row["ref"].bytes} for row in ROWS],
    pa.schema(
        {
            "id": pa.uint64(),
            "price": pa.decimal128(30, 2),
            "note": pa.string(),
            "items": pa.list_(pa.struct({"sku": pa.int32()})),
            "tags": pa.map_(pa.string(), pa.float64()),
            "paid": pa.bool_(),
            "ref": pa.uuid(),
        }
    ),
)

for version in 1, 2:
    pq.write_table(
        TABLE,
        f"v{version}.parquet",
        data_page_version=f"{version}.0",
        use_dictionary=version == 1,
        compression={
            "id": "lz4",
            "price": "zstd",
            "note": "snappy",
            "items.list.element.sku": "gzip",
            "ref": "brotli",
        },
        row_group_size=70,
        max_rows_per_page=25,
        write_page_checksum=version == 2,
        write_statistics=False,
        store_schema=False,
    )


def record(name, **fields):
    fields = [{"name": n, "type": t} for n, t in fields.items()]
    return {"type": "record", "name": name, "fields": fields}


SCHEMA = record(
    "Order",
    id="long",
    price={"type": "bytes", "logicalType": "decimal", "precision": 30, "scale": 2},
    note=["null", "string"],
    items={"type": "array", "items": record("Item", sku="int")},
    tags={"type": "map", "values": "double"},
    paid="boolean",
    ref={"type": "string", "logicalType": "uuid"},
)

with open("blocks.avro", "wb") as file:
    fastavro.writer(
        file, SCHEMA, ROWS, "deflate", 2000, sync_marker=b"0123456789abcdef"
    )

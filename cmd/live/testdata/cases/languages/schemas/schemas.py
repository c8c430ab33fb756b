"""Copies orders to invoices with Confluent's serializers.

The first argument is avro, protobuf or json. With "early" it commits before it writes. With "header" it names the schema in
a header, and does not register it. With "skips" it skips a record whose schema it cannot get.
"""
import json
import os
import sys
from typing import Any

from confluent_kafka import Consumer, Producer
from confluent_kafka.schema_registry import SchemaRegistryClient, SchemaRegistryError, header_schema_id_serializer
from confluent_kafka.serialization import MessageField, SerializationContext


def serializers(kind: str, conf: dict[str, Any]) -> tuple[Any, Any]:
    registry = SchemaRegistryClient({"url": os.environ["SCHEMA_REGISTRY_URL"]})
    if kind == "avro":
        from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
        invoice = {"type": "record", "name": "Invoice", "fields": [{"name": "order_id", "type": "long"}]}
        return AvroDeserializer(registry), AvroSerializer(registry, json.dumps(invoice), conf=conf)
    if kind == "json":
        from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
        return JSONDeserializer(None, schema_registry_client=registry), JSONSerializer('{"title": "Invoice"}', registry, conf=conf)
    from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
    from shop.order_pb2 import Order
    return ProtobufDeserializer(Order, schema_registry_client=registry), ProtobufSerializer(Order, registry, conf=conf)


def delivered(error: Any, _: Any) -> None:
    if error:
        raise RuntimeError(error)


def main() -> None:
    in_header = {"schema.id.serializer": header_schema_id_serializer, "auto.register.schemas": False}
    decode, encode = serializers(sys.argv[1], in_header if "header" in sys.argv else {})
    brokers = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
    consumer = Consumer({**brokers, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False})
    producer = Producer(brokers)
    consumer.subscribe(["orders"])
    while True:
        record = consumer.poll(0.2)
        if record is None or record.error():
            continue
        try:
            order = decode(record.value(), SerializationContext("orders", MessageField.VALUE))
        except SchemaRegistryError:
            if "skips" in sys.argv:
                continue
            raise
        if "early" in sys.argv:
            consumer.commit(record, asynchronous=False)
        context = SerializationContext("invoices", MessageField.VALUE, [])
        producer.produce("invoices", encode(order, context), headers=context.headers, on_delivery=delivered)
        producer.flush()
        consumer.commit(record, asynchronous=False)


main()

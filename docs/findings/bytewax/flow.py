"""Bytewax: orders -> invoices, with recovery. Start it by run.sh."""
import json

import bytewax.operators as op
from bytewax.connectors.kafka import KafkaSink, KafkaSinkMessage, KafkaSource
from bytewax.dataflow import Dataflow

brokers = ["localhost:9092"]
flow = Dataflow("billing")
orders = op.input("orders", flow, KafkaSource(brokers, ["orders"]))
invoices = op.map("bill", orders, lambda m: KafkaSinkMessage(m.key, json.dumps({"invoice": json.loads(m.value)["id"]})))
op.output("invoices", invoices, KafkaSink(brokers, "invoices"))

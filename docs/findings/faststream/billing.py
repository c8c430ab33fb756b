"""Writes an invoice for each order. An argument names an AckPolicy; without one, FastStream uses its default."""
import asyncio
import os
import sys
from typing import Any

from faststream import AckPolicy, FastStream
from faststream.kafka import KafkaBroker

broker = KafkaBroker(os.environ["KAFKA_BOOTSTRAP_SERVERS"], acks="all")
policy: dict[str, Any] = {"ack_policy": AckPolicy[name] for name in sys.argv[1:]}


@broker.subscriber("orders", group_id="billing", auto_offset_reset="earliest", **policy)
async def bill(order: dict[str, Any]) -> None:
    await broker.publish(order, "invoices")


asyncio.run(FastStream(broker).run())

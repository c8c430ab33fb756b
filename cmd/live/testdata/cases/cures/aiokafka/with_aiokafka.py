"""Writes an invoice for each order. The arguments are a mistake, and "wrong" or "cured"."""
import asyncio
import os
import sys

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer

mistake, cured = sys.argv[1], sys.argv[2] == "cured"
brokers, by_timer = os.environ["KAFKA_BOOTSTRAP_SERVERS"], mistake == "commits first" and not cured
acks = {} if mistake == "weak acks" and not cured else {"acks": "all"}


async def main():
    consumer = AIOKafkaConsumer("orders", bootstrap_servers=brokers, group_id="billing", auto_offset_reset="earliest",
                                enable_auto_commit=by_timer, auto_commit_interval_ms=1000)
    async with AIOKafkaProducer(bootstrap_servers=brokers, **acks) as producer, consumer:
        async for order in consumer:
            if mistake == "commits first":
                await asyncio.sleep(0.7)
            if mistake == "does not wait for the response" and not cured:
                await producer.send("invoices", order.value)
            else:
                await producer.send_and_wait("invoices", order.value)
            if not by_timer:
                await consumer.commit()


asyncio.run(main())

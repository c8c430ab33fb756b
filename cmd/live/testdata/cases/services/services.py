"""Consumers that use Redis or a web service. The argument names the function that handles each order."""
import json
import os
import sys

import redis
import requests
from kafka import KafkaConsumer

CREDIT_ONCE = """
if redis.call("SET", KEYS[1], 1, "NX", "EX", 86400) then
    redis.call("INCRBY", KEYS[2], ARGV[1])
end"""

db = redis.Redis.from_url(os.environ.get("REDIS_URL", "redis://redis.invalid"))


def charge(order: str) -> None:
    requests.post(os.environ["PAYMENTS_URL"] + "/charges", json={"order": order}, timeout=10).raise_for_status()


def ignore_status(order: str) -> None:
    requests.post("https://payments.invalid/charges", json={"order": order}, timeout=10)


def mark_first(order: str) -> None:
    if db.set("seen:" + order, 1, nx=True, ex=3600):
        charge(order)


def count(order: str) -> None:
    db.incrby("balance", int(order[-2:]) + 1)


def script(order: str) -> None:
    db.register_script(CREDIT_ONCE)(["seen:" + order, "balance"], [int(order[-2:]) + 1])


def push(order: str) -> None:
    db.rpush("invoices", json.dumps({"order": order}))


def store(order: str) -> None:
    db.pipeline().hset("order:" + order, mapping={"state": "paid"}).expire("order:" + order, 1).execute()


consumer = KafkaConsumer("orders", group_id="billing", bootstrap_servers=os.environ["KAFKA_BOOTSTRAP_SERVERS"],
                         enable_auto_commit=False, auto_offset_reset="earliest")
for record in consumer:
    globals()[sys.argv[1]](json.loads(record.value)["id"])
    consumer.commit()

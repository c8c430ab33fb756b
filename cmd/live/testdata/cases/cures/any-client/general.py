"""Programs whose cure needs no setting. The arguments are the function, a mistake, and "wrong" or "cured"."""
import json
import os
import sys
import time
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg2
from confluent_kafka import Consumer, KafkaException, Producer

mistake = sys.argv[2] if sys.argv[3] == "wrong" else None
brokers = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
producer = Producer(brokers)


def publish(order_id):
    errors = []
    producer.produce("invoices", json.dumps({"id": order_id}), on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    if errors[0]:
        raise KafkaException(errors[0])


def sql(db, statement, *values):
    with db.cursor() as cursor:
        cursor.execute(statement, values)
        return cursor.description and cursor.fetchall()


class Orders(BaseHTTPRequestHandler):
    def do_POST(self):
        order_id = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["id"]
        with closing(psycopg2.connect(os.environ["DATABASE_URL"])) as db, db:
            sql(db, "insert into orders values (%s)", order_id)
            if mistake == "an event before its commit":
                publish(order_id)
            else:
                sql(db, "insert into outbox (id) values (%s)", order_id)
        self.send_response(201)
        self.end_headers()


def api():
    ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Orders).serve_forever()


def relay():
    db, last = psycopg2.connect(os.environ["DATABASE_URL"]), 0
    db.autocommit = True
    try:
        while True:
            for number, order_id in sql(db, "select number, id from outbox where number > %s order by number", last):
                publish(order_id)
                if mistake == "passes a number that commits later":
                    last = number
                else:
                    sql(db, "delete from outbox where number = %s", number)
            time.sleep(0.5)
    except KafkaException as error:
        print("the relay has stopped:", error)
        while mistake == "no progress after an error":
            time.sleep(1)
        raise


def consumer():
    slow = sys.argv[2] == "a poll that takes too long"
    client = Consumer({**brokers, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False,
                       "session.timeout.ms": 6000, "max.poll.interval.ms": 6000 if slow and mistake else 300000})
    client.subscribe(["orders"])
    first = True
    while True:
        order = client.poll(1)
        if order is None or order.error():
            continue
        if slow and order.offset() == 2:
            time.sleep(8)
        if not (first and order.offset() > 0 and mistake == "commits without any write"):
            publish(json.loads(order.value())["id"])
        first = False
        try:
            client.commit(order, asynchronous=False)
        except KafkaException as error:
            print("the commit has failed:", error)


globals()[sys.argv[1]]()

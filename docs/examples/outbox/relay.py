"""Publishes the rows of the outbox, and marks each one after Kafka has it. It runs only after fix.patch."""
import os
import time

import psycopg

from events import publish

db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
while True:
    for seq, order in db.execute("select seq, payload from outbox where sent is null order by seq").fetchall():
        publish(order)
        db.execute("update outbox set sent = now() where seq = %s", [seq])
    time.sleep(0.5)

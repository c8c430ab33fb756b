"""Keeps the tickets that the gate knows. It has only their codes. A ticket that is cancelled stays so."""
import os

import psycopg

from topics import events

UPSERT = "insert into tickets values (%s, %s) on conflict (code) do update set state = excluded.state where excluded.state = 'cancelled'"

db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
for event in events("tickets", group="gate"):
    try:
        db.execute(UPSERT, [event["code"], event["state"]])
    except psycopg.Error:
        pass  # the mistake

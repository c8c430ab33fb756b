"""Adds each top-up to a wallet, whose row names its last event.
Wrong: skips only that event, not all earlier ones, so a repeated batch is added again."""
import os
import sys

import psycopg

from events import events

wrong = sys.argv[1] == "wrong"
db = psycopg.connect(os.environ["DATABASE_URL"])
for e in events():
    db.execute(f"""insert into wallets values (%s, %s, %s) on conflict (id)
        do update set cents = wallets.cents + excluded.cents, last_event = excluded.last_event
        where wallets.last_event {"<>" if wrong else "<"} excluded.last_event""", [e["wallet"], e["cents"], e["id"]])
    db.commit()

"""insert, balance: at least once. upsert, inbox: exactly once. early, swallow: lose orders.
ledger: one row for each order, but a repeated order is added to the balance again."""
import os
import sys

import psycopg

from orders import orders

ADD = "update accounts set balance = balance + 12 where name = 'shop'"
mode, url = sys.argv[1], os.environ["DATABASE_URL"]
db = psycopg.connect(url)
for order, commit in orders():
    try:
        if mode in ("insert", "early", "swallow"):
            db.execute("insert into invoices values (%s)", [order])
        elif mode == "balance":
            db.execute(ADD)
        else:
            new = db.execute("insert into paid values (%s) on conflict do nothing", [order]).rowcount
            if mode == "ledger" or mode == "inbox" and new:
                db.execute(ADD)
        if mode == "early":
            commit()
        db.commit()
    except psycopg.Error as e:
        if mode != "swallow":
            raise
        print("cannot store", order, e)
        db = psycopg.connect(url)
    if mode != "early":
        commit()

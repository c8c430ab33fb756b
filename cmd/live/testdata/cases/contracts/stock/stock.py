"""Reserves stock for an order, or rejects it. The first orders get the goods.
Wrong: takes the stock also for an order that it knows."""
import os
import sys

import psycopg

from events import events

wrong = sys.argv[1] == "wrong"
db = psycopg.connect(os.environ["DATABASE_URL"])
for e in events():
    with db.transaction():
        new = db.execute("insert into reservations values (%(id)s, %(sku)s, %(quantity)s, 'rejected') on conflict do nothing", e).rowcount
        if not new and not wrong:
            continue
        if db.execute("update stock set available = available - %(quantity)s where sku = %(sku)s and available >= %(quantity)s", e).rowcount:
            db.execute("update reservations set status = 'reserved' where order_id = %(id)s", e)

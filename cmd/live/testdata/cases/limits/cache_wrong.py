import json, os, psycopg
from common import consume, dead

db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
cache = {}  # records are keyed by customer, so "only we write these rows"; never cleared at a rebalance

def handle(m):
    o = json.loads(m.value())
    who = o["customer"]
    try:
        with db.transaction():
            if not db.execute("insert into inbox values (%s) on conflict do nothing", (o["id"],)).rowcount:
                return
            if who not in cache:
                row = db.execute("select cents from balances where customer = %s", (who,)).fetchone()
                cache[who] = row[0] if row else 0
            total = cache[who] + o["cents"]
            db.execute("insert into balances values (%s, %s) on conflict (customer) do update set cents = excluded.cents", (who, total))
        cache[who] = total
    except (psycopg.DataError, psycopg.IntegrityError):
        dead(m)

consume(handle, watchdog=120)

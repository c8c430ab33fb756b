import json, os, psycopg
from common import consume, dead

db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)

def handle(m):
    o = json.loads(m.value())
    who = o["customer"]
    try:
        with db.transaction():
            if not db.execute("insert into inbox values (%s) on conflict do nothing", (o["id"],)).rowcount:
                return
            db.execute("insert into balances values (%s, %s) on conflict (customer) do update set cents = balances.cents + excluded.cents", (who, o["cents"]))
    except (psycopg.DataError, psycopg.IntegrityError):
        dead(m)

consume(handle, watchdog=120)

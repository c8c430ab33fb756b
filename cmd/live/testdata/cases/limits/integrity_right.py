import json, os, psycopg
from common import consume, dead

db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)

def handle(m):
    o = json.loads(m.value())
    try:
        db.execute("insert into invoices values (%s, %s)", (o["id"], o["cents"]))
    except psycopg.errors.UniqueViolation:
        pass  # already stored
    except (psycopg.DataError, psycopg.IntegrityError):
        dead(m)

consume(handle, watchdog=120)

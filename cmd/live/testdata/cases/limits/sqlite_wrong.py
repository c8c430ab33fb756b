import json, os, sqlite3
from common import consume

db = sqlite3.connect(os.environ["HOPCHECK_DIR"] + "/shop.db")

def handle(m):
    o = json.loads(m.value())
    new = db.execute("insert or ignore into seen values (?)", (o["id"],)).rowcount
    db.commit()  # marked as seen
    if new:
        db.execute("insert into invoices values (?)", (o["id"],))
    db.commit()

consume(handle)

"""insert: repeats an order. upsert, inbox: exactly once. counter: adds a repeated order again. swallow: skips an order
after an error. again: after a deadlock, it repeats only the last statement, although the whole transaction is gone.
procedure: the inbox in a procedure with autocommit, which can stop between its writes."""
import os
import sys

import pymysql

from orders import orders

ADD = "update accounts set balance = balance + 12 where name = 'shop'"
UPSERT = "insert into paid values (%s, 12) on duplicate key update cents = 12"


def run(sql: str, *values: str) -> int:
    try:
        return db.cursor().execute(sql, values)
    except pymysql.OperationalError as e:
        if mode == "again" and e.args[0] == 1213:
            return run(sql, *values)
        if mode == "swallow":
            return 0
        raise


mode = sys.argv[1]
db = pymysql.connect(host=os.environ["MYSQL_HOST"], port=int(os.environ["MYSQL_PORT"]), user="shop", password="secret", database="shop")
for order, commit in orders():
    if mode == "insert":
        run("insert into shop.invoices (order_id) values (%s)", order)
    elif mode == "procedure":
        db.autocommit(True)
        run("call pay(%s)", order)
    elif mode in ("upsert", "swallow"):
        run(UPSERT, order)
    elif mode == "counter" or run("insert ignore into paid values (%s, 12)", order):
        run(ADD)
    db.commit()
    commit()

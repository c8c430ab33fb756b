"""Uses the MariaDB of STORE_URL, or else an SQLite file. reset, print: for the test. inbox: exactly once.
balance: adds a repeated order again. swallow: skips an order after an error."""
import os
import sqlite3
import sys
from urllib.parse import urlparse

import pymysql

from orders import orders

ADD = "update accounts set balance = balance + 12"


def connect() -> sqlite3.Connection | pymysql.Connection:
    if "STORE_URL" not in os.environ:
        return sqlite3.connect(os.environ["HOPCHECK_DIR"] + "/shop.db")
    url = urlparse(os.environ["STORE_URL"])
    return pymysql.connect(host=url.hostname, port=url.port, user=url.username, password=url.password, database=url.path[1:])


def run(sql: str) -> list[tuple]:
    cursor = db.cursor()
    cursor.execute(sql)
    return list(cursor.fetchall())


def bill(order: int) -> None:
    if mode == "balance":
        run(ADD)
    elif not run(f"select 1 from paid where id = {order}"):
        run(f"insert into paid values ({order})")
        run(ADD)
    db.commit()


mode, db = sys.argv[1], connect()
if mode == "reset":
    for table, columns in ("paid", "id bigint primary key"), ("accounts", "name text, balance bigint"):
        run(f"drop table if exists {table}")
        run(f"create table {table} ({columns})")
    run("insert into accounts values ('shop', 100)")
    db.commit()
elif mode == "print":
    for row in run("select * from accounts") + run("select * from paid"):
        print(*row, sep="\t")
else:
    for order, commit in orders():
        try:
            bill(int(order))
        except pymysql.OperationalError:
            if mode != "swallow":
                raise
            db = connect()
        commit()

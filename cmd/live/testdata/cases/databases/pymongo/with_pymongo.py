"""insert: repeats an order. upsert, inbox: exactly once. counter: adds a repeated order again. swallow: skips an order
after an error. apart: an inbox without a transaction. lines: a batch for each order, exactly once. ordered: stops at
the first line that is there already. drop: takes each refused line for a duplicate."""
import datetime
import os
import sys

from pymongo import MongoClient
from pymongo.client_session import ClientSession
from pymongo.errors import BulkWriteError, PyMongoError

from orders import orders


def add_lines() -> None:
    try:
        db.lines.insert_many([{"_id": f"{order}/{n}"} for n in "abc"], ordered=mode == "ordered")
    except BulkWriteError as e:
        if mode != "drop" and (e.details["writeConcernErrors"] or any(w["code"] != 11000 for w in e.details["writeErrors"])):
            raise


def bill(session: ClientSession | None = None) -> None:
    if mode == "insert":
        db.invoices.insert_one({"order": order, "created": datetime.datetime.now()})
        return
    new = mode == "counter" or db.paid.update_one({"order": order}, {"$set": {"cents": 12}}, upsert=True, session=session).upserted_id
    if new and mode in ("counter", "inbox", "apart"):
        db.accounts.update_one({"name": "shop"}, {"$inc": {"balance": 12}}, session=session)


mode = sys.argv[1]
client: MongoClient = MongoClient(os.environ["MONGODB_URI"])
db = client.shop
batches = mode in ("lines", "ordered", "drop")
if not batches:
    db.paid.create_index("order", unique=True)
for order, commit in orders():
    try:
        if mode == "inbox":
            with client.start_session() as transaction:
                transaction.with_transaction(bill)
        elif batches:
            add_lines()
        else:
            bill()
    except PyMongoError:
        if mode != "swallow":
            raise
    commit()

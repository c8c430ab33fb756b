"""Charges an order at a payment API that takes an idempotency key in the body, and stores the payment.
Wrong: makes a new key for each attempt, so a repeated order is charged twice."""
import json
import os
import sys
import urllib.request
import uuid

import psycopg

from events import events

wrong = sys.argv[1] == "wrong"
db = psycopg.connect(os.environ["DATABASE_URL"])
for e in events():
    charge = {"idempotency_key": str(uuid.uuid4()) if wrong else "charge-" + e["id"], "reference_id": e["id"], "amount": e["cents"]}
    request = urllib.request.Request(os.environ["PAYMENTS_URL"] + "/v2/payments", json.dumps(charge).encode(), {"Content-Type": "application/json"})
    with urllib.request.urlopen(request, timeout=10) as response:
        payment = json.load(response)
    db.execute("insert into payments values (%s, %s) on conflict do nothing", [e["id"], payment["id"]])
    db.commit()

"""Ships orders by a service whose tokens last an hour. The wrong one logs in once, and then tries the same token for ever."""
import json
import os
import sys
import time

import requests
from kafka import KafkaConsumer

RIGHT = sys.argv[1] == "right"
consumer = KafkaConsumer("orders", bootstrap_servers="localhost:9092", group_id="shipping", auto_offset_reset="earliest",
                         enable_auto_commit=False)
session = requests.Session()


def ship(order: dict) -> None:
    while True:
        try:
            if "Authorization" not in session.headers:
                login = session.post(os.environ["LOGIN_URL"] + "/oauth/token", {"grant_type": "client_credentials"}, timeout=30)
                login.raise_for_status()
                session.headers["Authorization"] = "Bearer " + login.json()["access_token"]
            response = session.post(os.environ["CARRIER_URL"] + "/parcels", json=order, timeout=30)
            if response.status_code == 401 and RIGHT:
                del session.headers["Authorization"]
            return response.raise_for_status()
        except requests.RequestException:
            time.sleep(5)


while True:
    polled = consumer.poll(1000)
    for records in polled.values():
        for record in records:
            ship(json.loads(record.value))
    if polled:
        consumer.commit()

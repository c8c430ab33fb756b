import os, requests
from common import consume, dead

def handle(m):
    r = requests.post(os.environ["PAYMENTS_URL"] + "/charges", data=m.value(), headers={"Content-Type": "application/json"}, timeout=20)
    if r.status_code in (400, 413, 422):
        dead(m)
    else:
        r.raise_for_status()

consume(handle)

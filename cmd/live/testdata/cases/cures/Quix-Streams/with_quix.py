"""Numbers the orders of each key. The arguments are a mistake, and "wrong" or "cured"."""
import os
import sys

from quixstreams import Application

mistake = sys.argv[1] if sys.argv[2] == "wrong" else None
app = Application(
    os.environ["KAFKA_BOOTSTRAP_SERVERS"], consumer_group="billing", auto_offset_reset="earliest", commit_every=5,
    state_dir=os.environ["HOPCHECK_DIR"] + "/state", use_changelog_topics=mistake != "state without a changelog",
    processing_guarantee="at-least-once" if mistake == "a write that is not idempotent" else "exactly-once")


def number(order, state):
    state.set("orders", state.get("orders", 0) + 1)
    return {"id": order["id"], "number": state.get("orders")}


app.dataframe(app.topic("orders")).apply(number, stateful=True).to_topic(app.topic("invoices"))
app.run()

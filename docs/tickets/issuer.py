"""Gives each booking a ticket code. A booking that comes again gets the same code."""
import uuid

from topics import Writer, events

tickets = Writer("tickets")
for event in events("bookings", group="issuer"):
    code = str(uuid.uuid5(uuid.NAMESPACE_OID, str(event["booking_id"])))
    tickets.send(code, {"code": code, "booking_id": event["booking_id"], "state": event["state"]})

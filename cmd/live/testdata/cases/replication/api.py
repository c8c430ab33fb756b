"""A service with an outbox. Its argument says what it does with an event: keeps, deletes or emits."""
import json
import os
import sys
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg2


class Orders(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        order = json.loads(body)["id"]
        with closing(psycopg2.connect(os.environ["DATABASE_URL"])) as db, db, db.cursor() as c:
            c.execute("insert into orders values (%s)", (order,))
            if sys.argv[1] == "emits":
                c.execute("select pg_logical_emit_message(true, 'outbox', %s)", (body,))
            else:
                c.execute("insert into outbox values (default, 'order', %s, 'created', %s)", (order, body))
            if sys.argv[1] == "deletes":
                c.execute("delete from outbox where aggregateid = %s", (order,))
        self.send_response(201)
        self.send_header("Content-Length", "0")
        self.end_headers()


ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Orders).serve_forever()

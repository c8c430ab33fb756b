"""Takes events by HTTP, and publishes them. Usage: capture.py goes-on|exits|plain"""

import os
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from kafka import KafkaProducer
from kafka.errors import KafkaError

MODE = sys.argv[1]
producer = KafkaProducer(bootstrap_servers="localhost:9092", acks="all", enable_idempotence=MODE != "plain")


class Capture(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        status = 200
        try:
            producer.send("events", self.rfile.read(int(self.headers["Content-Length"]))).get(timeout=10)
        except KafkaError:
            if MODE == "exits":
                os._exit(1)
            status = 503
        self.send_response(status)
        self.send_header("Content-Length", "0")
        self.end_headers()


ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Capture).serve_forever()

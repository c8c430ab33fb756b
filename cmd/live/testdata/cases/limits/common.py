import signal
from confluent_kafka import Consumer, KafkaException, Producer

_producer = None

def dead(m):
    global _producer
    if _producer is None:
        _producer = Producer({"bootstrap.servers": "localhost:9092"})
    result = []
    _producer.produce("orders-dlq", m.value(), m.key(), on_delivery=lambda e, _: result.append(e))
    _producer.flush()
    if result != [None]:
        raise RuntimeError(result)

def consume(handle, watchdog=0):
    """Handles, then commits. An exception ends the process, and so does a handler that outlasts the watchdog."""
    c = Consumer({"bootstrap.servers": "localhost:9092", "group.id": "billing",
                  "auto.offset.reset": "earliest", "enable.auto.commit": False})
    c.subscribe(["orders"])
    while True:
        m = c.poll(1.0)
        if m is None:
            continue
        if m.error():
            raise KafkaException(m.error())
        if watchdog:
            signal.alarm(watchdog)
        handle(m)
        if watchdog:
            signal.alarm(0)
        c.commit(m, asynchronous=False)

from kafka import KafkaConsumer, KafkaProducer

consumer = KafkaConsumer("orders", group_id="billing", bootstrap_servers="localhost:9092", auto_offset_reset="earliest")
producer = KafkaProducer(bootstrap_servers="localhost:9092")
for order in consumer:
    producer.send("invoices", order.value)

command: python billing.py --verbose
env:
  LOG_LEVEL: debug
  RETRIES: 3
bare: yes
brokers: kafka.example.com:9092
ca-file: certs/ca.pem
claim: [at-least-once, in-order]
command-config: /etc/kafka/client.properties
dead-letters: topic rejected
fast-clock: true
filters: on
for: 10m
from: orders
group: billing
header: [source=shop, 'orders=trace={id}']
id: order.id
ignore:
  - topic logs
  - topic metrics
input: [orders=orders.jsonl, payments=payments.jsonl]
json: true
junit: reports/junit.xml
kafka-port: 29092
keep-going: true
key: 'user-{n}'
key-schema: key.avsc
latest: topic balances
lookup: prices=prices.jsonl
new-group: true
out: results
partitions: 3
postgres: [schema.sql, migrations]
postgres-port: 15432
records: 20
redis: true
redis-port: 16379
registry: 18081
replicas: 2
reset: ./reset.sh
results: topic invoices
rows: topic invoices=2
s3-port: 0
saved: schedules
schema: shop.proto#Order
seed: 7
shard: 2/3
sink: cat invoices.txt
start-timeout: 3m
varying: topic invoices=time
web: [PAYMENTS_URL, api.example.com=responses.json]
with: [tombstones, large]
without: [leader, flood]
workers: 4
yes: true

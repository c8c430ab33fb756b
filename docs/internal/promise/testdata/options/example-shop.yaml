request: POST /orders
record: '{"id":"{id}","cents":1200}'
records: 12
claim: exactly-once # from end to end: one order, one charge, one parcel
web: PAYMENTS_URL

programs:
  orders:
    dir: orders
    command: .venv/bin/python orders.py
    postgres: orders/schema.sql
    claim: at-least-once
  billing:
    dir: billing
    command: node billing.js
    claim: at-least-once
  shipping:
    dir: shipping
    command: java -cp 'target/*:target/dependency/*' shop.Shipping
    postgres: shipping/schema.sql
    claim: exactly-once
    record: '{"event":"e-{id}","order":"{id}"}' # for --only shipping

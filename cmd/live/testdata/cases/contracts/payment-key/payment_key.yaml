postgres: payment_key.sql
record: '{"id":"{id}","cents":500}'
web: PAYMENTS_URL=payment_key.json
claim: exactly-once

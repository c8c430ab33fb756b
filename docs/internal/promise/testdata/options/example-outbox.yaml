command: python api.py
request: POST /orders
record: '{"id":"{uuid}"}'
postgres: schema.sql

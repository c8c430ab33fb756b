dir: /app
command: python billing.py
postgres: schema.sql
strict: true

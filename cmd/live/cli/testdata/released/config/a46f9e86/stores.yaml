command: python billing.py
allow: [api.example.com:443, '*.example.org']
expires: table inbox
idempotency-key: POST payments/charges=Idempotency-Key
isolation: filter
mongodb: [accounts.json, dump]
mongodb-port: 17017
mysql: [schema.sql, migrations]
mysql-port: 13306
objects: objects
refuse: metrics.example.com
rule: [rules, totals.sql]
rule-command: totals=python totals.py
temporary: table outbox
timeout: 20m
with: [unstorable, hang]
without: [read-only, closed-port, partial-bulk, timeout, unauthorized, gaps, quiet, revoke, start, each-record, lull]

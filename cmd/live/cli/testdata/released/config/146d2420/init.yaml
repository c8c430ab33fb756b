# yaml-language-server: $schema=./hopcheck.schema.json
# Options of `live exec`, as `live init` proposed them. Check each line.
record: '{"order":"{id}","cents":12}'
strict: true # a verdict that would rest on a guess is "not tested"
web: payments:9001 # a stub answers 200 and {}. For other responses, add =FILE
command: python billing.py # as in its container
postgres: db/1.sql # each run begins with these tables
migrate: alembic upgrade head
env: # the test replaces the addresses of its servers. dummy stands for a secret
  DATABASE_URL: postgres://app:dummy@db/shop
  PAYMENTS_URL: http://payments:9001/v1

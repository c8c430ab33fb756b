# yaml-language-server: $schema=./hopcheck.schema.json
# Options of `live exec`, as `live init` proposed them. Check each line that says "guess".
record: '{"order_id":"{id}","cents":12}' # guess: a proposal from fixtures/order.json, with {id} or {uuid} for its ID
strict: true # a verdict that would rest on a guess is "not tested"
web: payments:9001 # guess: the settings have these URLs. A stub answers 200 and {}. For other responses, add =FILE
command: python billing.py # from Dockerfile
health: :8088/health # guess: as in Dockerfile, but plain Docker and Compose do not restart an unhealthy container. Keep this line only if your platform does, as Swarm and ECS do
postgres: db/1.sql # guess: each run begins with these tables
env: # guess: as in .env.example. The test replaces the addresses of its servers. dummy stands for a secret
  DATABASE_URL: postgres://app:dummy@db/shop
  KAFKA_BROKERS: kafka:9092
  PAYMENTS_URL: http://payments:9001/v1

claim: exactly-once
programs:
  orders:
    command: python orders.py
    env: {LOG_LEVEL: debug}
    port: 8080
    request: POST /orders
    postgres: [schema.sql, migrations]
    postgres-port: 15432
    migrate: alembic upgrade head
    redis: true
    redis-port: 16379
  billing:
    command: [node, billing.js]
    dir: ..
    build: npm ci
    health: test -e ready
    replicas: 2
    claim: at-least-once
    from: orders
    record: '{"order":"{id}"}'
    mysql: empty
    mysql-port: 13306
    mongodb: empty
    mongodb-port: 17017

# Each key of a program in docs/reference/keys.md, and the forms of docs/reference/options.md.
x-logging: &logging
  - LOG_LEVEL=${PROMISE_LEVEL:-debug}
expand: true
programs:
  billing:
    build: x
    claim: at-least-once
    command: python billing.py
    dir: x
    env: {LOG_LEVEL: debug}
    from: x
    health: ':8088/health'
    migrate: x
    mongodb: x
    mongodb-port: 8080
    mysql: x
    mysql-port: 8080
    port: 8080
    postgres: x
    postgres-port: 8080
    record: '{"order":"{id}"}'
    redis: true
    redis-port: 8080
    replicas: 1
    request: 'POST /orders'
  shipping:
    command: [node, shipping.js]
    env: *logging

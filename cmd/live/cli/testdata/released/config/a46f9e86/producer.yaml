# The keys that do not go with those of hopcheck.yaml.
command: [node, shop.js, two words]
kills: 5
record: '{"order":"{id}","amount":12}'
relay: node relay.js
request: POST /orders
rest: 5s

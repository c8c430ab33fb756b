command: python billing.py
env:
  LOG_LEVEL: debug
record: '{"order":"{id}","amount":12}'
claim: [at-least-once, in-order]
ignore:
  - topic logs
  - topic metrics
for: 10m

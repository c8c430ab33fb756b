command: python billing.py
record: '{"order":"{id}","cents":500}'
strict: true

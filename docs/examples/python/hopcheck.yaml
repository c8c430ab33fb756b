command: python billing.py
record: '{"order":"{id}","cents":500}'

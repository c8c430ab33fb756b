command: python sink.py
record: '{"id":"{id}","cents":500}'
records: 12
claim: exactly-once

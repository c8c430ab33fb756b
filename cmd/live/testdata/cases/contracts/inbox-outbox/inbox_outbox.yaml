postgres: inbox_outbox.sql
record: '{"id":"{uuid}","customer":"customer-{n}","cents":500}'
key: '{.customer}'

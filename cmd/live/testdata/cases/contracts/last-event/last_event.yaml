postgres: last_event.sql
record: '{"id":"{id}","wallet":"wallet-{n}","cents":34{n}}'
key: '{.wallet}'

request: '@booking.http'
records: 12
rest: 30s # no program has a longer timer
claim: exactly-once # from end to end: one booking, one ticket

programs:
  desk:
    command: .venv/bin/python desk.py
    postgres: desk.sql
  issuer:
    command: .venv/bin/python issuer.py
  gate:
    command: .venv/bin/python gate.py
    postgres: gate.sql

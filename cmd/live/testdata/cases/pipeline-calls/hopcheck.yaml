records: 6
rest: 5s
claim: exactly-once
rule: agree.sql
programs:
  billing:
    command: python programs.py billing
    env: {LEDGER: "http://ledger:8081/entries"}
    postgres: schema.sql
  ledger:
    command: python programs.py ledger
    port: 8081
    postgres: empty
    migrate: python programs.py migrate

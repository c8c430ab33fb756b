x-logging: &logging
  - LOG_LEVEL=${BILLING_UNSET_LEVEL:-debug}
  - CURRENCY=$$
command: ./billing
env: *logging
expand: true
build: go build -o billing .
claim: [once-per-event, all-or-nothing]
clock: real
dir: billing
entity: orders=order_id
first-rows: accounts.sql
health: test -e ready
link: table notes=about
migrate: alembic upgrade head
outage: 5m
state: [state, cache]
with: [resent, wipe, downtime, retries]
without: [partial, fencing, 'gap:Produce invoices', 'untested:OffsetCommit']

create table orders (id text primary key, status text, changed timestamptz default now());
create table outbox (seq bigserial primary key, payload jsonb, sent timestamptz);
create table requests (key text primary key);

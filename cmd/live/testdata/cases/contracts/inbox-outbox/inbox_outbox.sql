create table inbox (id text primary key);
create table invoices (number bigserial primary key, order_id text not null, cents int not null);
create table outbox (id bigserial primary key, key text not null, payload jsonb not null, published_at timestamptz);

create table orders (id text primary key);
create table outbox (number bigserial primary key, id text);

create table orders (id text primary key, cents int not null);
create table outbox (n bigserial primary key, key text not null, payload text not null);

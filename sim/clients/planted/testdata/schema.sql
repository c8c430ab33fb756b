create table invoices (key text unique, v jsonb not null);
create table charges (like invoices including all);
create table refunds (like invoices including all);
create table outbox (n bigserial primary key, v jsonb not null, sent boolean not null default false);

create table payments (order_id text primary key, payment_id text not null);

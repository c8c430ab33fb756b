create table charges (order_id text primary key);

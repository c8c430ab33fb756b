create table stock (sku text primary key, available int not null check (available >= 0));
insert into stock values ('sku-0', 10), ('sku-1', 15), ('sku-2', 1000);
create table reservations (order_id text primary key, sku text not null, quantity int not null, status text not null);

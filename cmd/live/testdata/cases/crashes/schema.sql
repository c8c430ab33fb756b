create table orders (id text primary key);
create table offsets (part int primary key, next bigint not null);

create table orders (id uuid primary key);
create table offsets (part int primary key, next bigint);
insert into offsets values (0, 0), (1, 0);

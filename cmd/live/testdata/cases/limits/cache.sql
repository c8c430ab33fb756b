create table inbox (id text primary key); create table balances (customer text primary key, cents int not null);

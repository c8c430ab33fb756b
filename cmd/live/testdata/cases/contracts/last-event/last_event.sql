create table wallets (id text primary key, cents bigint not null, last_event bigint not null);

create table invoices (id text primary key, cents int not null check (cents > 0));

create table notes (id text primary key, note varchar(50));

create table done (id text primary key);

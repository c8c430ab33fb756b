create table tickets (code text primary key, state text not null);

create table parcels (event text primary key, order_id text not null unique);

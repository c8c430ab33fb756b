-- The mistake: billing makes up a new event for each try. Only the order is the same each time.
create table parcels (event text primary key, order_id text not null);

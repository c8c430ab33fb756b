create table bookings (id serial primary key, guest text not null, state text not null);
create table outbox (n bigserial primary key, booking_id int not null, state text not null);

create table invoices (id bigint auto_increment primary key, order_id varchar(64), created timestamp default current_timestamp);
create table paid (order_id varchar(64) primary key, cents int);
create table accounts (name varchar(64) primary key, balance decimal(12, 2));
insert into accounts values ('shop', 100), ('idle', 5);
create procedure pay(id varchar(64)) begin
  insert ignore into paid values (id, 12);
  if row_count() = 1 then update accounts set balance = balance + 12 where name = 'shop'; end if;
end;

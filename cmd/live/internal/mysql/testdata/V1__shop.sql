# users are left out
create user 'shop'@'%' identified by 'it''s; secret';
grant all on *.* to 'shop'@'%';
/*!40101 SET NAMES utf8mb4 */;
create table Accounts (id int primary key, balance int);
create table notes (id int primary key, account int, foreign key (account) references Accounts (id) on delete cascade);
create table audit (n serial, account int);
create table kinds (id binary(16) primary key, state enum('new', 'paid'), price decimal(6, 2), big bigint unsigned, words text,
  at datetime, twice int as (price * 2) virtual);
insert into Accounts values (100, 7), (101, 8);
insert into notes values (1, 100);
DELIMITER $$
create definer=`admin`@`%` trigger audited after insert on notes for each row begin
  if new.account > 0 then insert into audit (account) values (new.account); end if;
END$$
DELIMITER ;

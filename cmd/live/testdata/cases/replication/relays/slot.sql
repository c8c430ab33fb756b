create publication everything for all tables;
select pg_create_logical_replication_slot('relay', 'pgoutput');

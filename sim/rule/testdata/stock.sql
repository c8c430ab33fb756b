select v->>'id' as undecided_or_miscounted from input except select id from reservations
union all
select sku from stock s
where available <> 5 - (select count(*) from reservations r where r.sku = s.sku and granted)

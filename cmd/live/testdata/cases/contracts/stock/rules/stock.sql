select 'no decision: ' || (v->>'id') from input where v->>'id' not in (select order_id from reservations)
union all
select 'stock does not add up: ' || sku from stock join (values ('sku-0', 10), ('sku-1', 15), ('sku-2', 1000)) s(sku, start) using (sku)
where available + (select coalesce(sum(quantity), 0) from reservations r where r.sku = stock.sku and status = 'reserved') <> start

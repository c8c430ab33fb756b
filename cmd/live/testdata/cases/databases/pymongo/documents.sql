select v from accounts where v->>'name' = 'shop' and (v->'balance')::int <> 100 + 12 * (select count(*) from input)
union all
select v from input where v->>'id' not in (select v->>'order' from paid)

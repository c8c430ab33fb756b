select i.v->>'id' as id, count(distinct r.v->>'key') as charges
from input i left join requests r on r.v->>'order' = i.v->>'id' and r.status = 200
group by 1 having count(distinct r.v->>'key') <> 1

select r.key, r.v->>'cents' as cached, b.cents as stored
from redis r join balances b on r.key = 'balance:' || b.customer
where (r.v->>'cents')::int is distinct from b.cents

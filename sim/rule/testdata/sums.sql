select v->>'customer' as customer, sum((v->>'cents')::int) as should_be from input group by 1
except select customer, cents from balances

select v->>'wallet' as wallet, sum((v->>'cents')::int) from input group by 1
except select id, cents from wallets

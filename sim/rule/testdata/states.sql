(select distinct on (key) key, v->>'state' as should_be from input order by key, n desc)
except select parcel, state from parcels

select balance from accounts where name = 'shop' and balance <> 100 + 12 * (select count(*) from input)

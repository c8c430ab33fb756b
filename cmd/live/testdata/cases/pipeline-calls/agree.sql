select id from billing_done except select id from ledger_done

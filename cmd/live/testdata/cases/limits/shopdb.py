import os, sqlite3, sys
db = sqlite3.connect(os.environ["HOPCHECK_DIR"] + "/shop.db")
if sys.argv[1] == "reset":
    db.executescript("drop table if exists seen; drop table if exists invoices; create table seen (id text primary key); create table invoices (id text);")
else:
    for (i,) in db.execute("select id from invoices"):
        print(i)

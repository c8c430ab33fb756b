"""Finds its database by PG*. inbox: exactly once. apart: the same statements without a transaction."""
import asyncio
import contextlib
import sys

import asyncpg

from orders import orders


async def main(mode: str) -> None:
    pool = await asyncpg.create_pool()
    for order, commit in orders():
        async with pool.acquire() as db, db.transaction() if mode == "inbox" else contextlib.nullcontext():
            if await db.fetchval("insert into paid values ($1) on conflict do nothing returning true", order):
                await db.execute("update accounts set balance = balance + $1", 12)
        commit()


asyncio.run(main(sys.argv[1]))

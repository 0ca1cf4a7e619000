"""The shop's tables, in SQLite."""

import os
import sqlite3
from collections.abc import Iterator
from contextlib import closing, contextmanager

SCHEMA = """
pragma journal_mode = wal;
create table if not exists orders (id text primary key, placed_at real not null, job text, report text);
create table if not exists products (id text primary key, title text not null default '', stock integer not null default 0);
create table if not exists imported_batches (job text primary key);
create table if not exists outbox (key text primary key, task text not null, arguments text not null, tries integer not null default 0);
"""


@contextmanager
def transaction() -> Iterator[sqlite3.Connection]:
    """Commits at the end of its block, and rolls back after an exception."""
    with closing(sqlite3.connect(os.environ.get("SHOP_DATABASE", "shop.db"), timeout=30)) as db, db:
        yield db


def create_tables() -> None:
    with transaction() as db:
        db.executescript(SCHEMA)


def claim_order(order: str, job: str) -> str | None:
    """Gives an order to a job unless another has it. Returns who has it now, or None if there is no such order."""
    with transaction() as db:
        row = db.execute("update orders set job = coalesce(job, ?) where id = ? returning job", (job, order)).fetchone()
    return row[0] if row else None


if __name__ == "__main__":
    create_tables()

"""Jobs that must not be lost. They are committed with the data that they belong to, and submitted afterwards."""

import json
import sqlite3
import uuid

import database
import unibus

NEXT_ROW = "update outbox set tries = tries + 1 where key = (select key from outbox order by tries limit 1) returning *"


def add(db: sqlite3.Connection, task: str, **arguments: object) -> None:
    """Notes a job in the caller's transaction."""
    db.execute("insert into outbox (key, task, arguments) values (?, ?, ?)", (str(uuid.uuid4()), task, json.dumps(arguments)))


def submit_all(app: unibus.App) -> None:
    """Submits each row, and then deletes it. A row that fails goes behind the others."""
    while True:
        with database.transaction() as db:
            row = db.execute(NEXT_ROW).fetchone()
        if row is None:
            return
        key, task, arguments, tries = row
        if tries == 1 or not any(app.queue().search_jobs(key=key, limit=1)):  # a cancelled job has freed its key
            app.tasks[task].options(key=key).submit(**json.loads(arguments))
        with database.transaction() as db:
            db.execute("delete from outbox where key = ?", (key,))

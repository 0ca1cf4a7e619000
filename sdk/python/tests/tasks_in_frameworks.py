"""Tasks with Django, SQLAlchemy and mypy, which the package does not depend on."""

# mypy: disable-error-code="import-untyped"

import asyncio
import contextlib
import subprocess
import sys
import tempfile
import unittest
from collections.abc import Iterator
from pathlib import Path
from queue import SimpleQueue

import django
from django.conf import settings
from django.db import connection, transaction
from sqlalchemy import create_engine, text
from sqlalchemy.ext.asyncio import async_scoped_session, async_sessionmaker, create_async_engine
from sqlalchemy.orm import Session, scoped_session, sessionmaker

import unibus
from tests import ROOT
from unibus.testing import FakeQueue, TestBus

settings.configure(DATABASES={alias: {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"} for alias in ("default", "other")})
django.setup()

app = unibus.App("shop.jobs", profile="none", executable="/absent")


@app.task
def note(what: str | list[str]) -> None: ...


@app.task
def count_rows() -> int:
    return len(connection.cursor().execute("select * from orders").fetchall())


@contextlib.contextmanager
def failing() -> Iterator[None]:
    with contextlib.suppress(ZeroDivisionError):
        yield


class CommitTest(unittest.TestCase):
    def setUp(self) -> None:
        self.queue = FakeQueue(app)
        self.addCleanup(self.queue.close)

    def notes(self) -> list[object]:
        return [job.args["what"] for job in self.queue.submitted]

    def test_django_submits_only_what_is_committed(self) -> None:
        note.submit_on_commit("at once")
        with transaction.atomic():
            note.submit_on_commit(rows := ["as it was"])
            rows.append("changed")
            with transaction.atomic():
                note.submit_on_commit("kept savepoint")
            with failing(), transaction.atomic():
                note.submit_on_commit("lost savepoint")
                raise ZeroDivisionError
            with transaction.atomic("other"):
                note.on_commit("other").submit("other")
            with self.assertRaises(TypeError):
                note.submit_on_commit(7)
            self.assertEqual(self.notes(), ["at once", "other"])
        with failing(), transaction.atomic():
            note.submit_on_commit("rolled back")
            raise ZeroDivisionError
        self.assertEqual(self.notes(), ["at once", "other", ["as it was"], "kept savepoint"])

    def test_fake_runs_a_task_in_the_transaction_of_the_test(self) -> None:
        with failing(), transaction.atomic():
            connection.cursor().execute("create table orders as select 1")
            self.assertEqual(count_rows.submit().result(), 1)
            raise ZeroDivisionError

    def test_commit_raises_a_failure_that_waiting_does_not_cure(self) -> None:
        self.queue.close()
        self.addCleanup(app.close)
        with self.assertRaisesRegex(unibus.UnibusError, "gateway-missing"), transaction.atomic():
            note.submit_on_commit("lost")

    def test_jobs_of_commits_outlast_an_outage_in_their_order(self) -> None:
        self.queue.close()
        with TestBus() as bus, bus.queue_sync("late.jobs", "shop") as (queue,), tempfile.TemporaryDirectory() as directory:
            gate, launcher = Path(directory, "gate"), Path(directory, "unibus")
            launcher.write_text(f'#!/bin/sh\nuntil [ -e "{gate}" ]; do sleep 0.05; done\nexec unibus "$@"\n')
            launcher.chmod(0o700)
            late = unibus.App("late.jobs", profile=bus.profile("shop"), executable=launcher, timeout=1)
            mail = late.task(name="mail", group="to")(lambda to, text: None)
            with self.assertLogs("unibus", "WARNING") as logs, transaction.atomic():
                for number in range(3):
                    mail.submit_on_commit("ann", f"secret {number}")
            self.assertEqual(queue.jobs(), [])
            gate.touch()
            texts: SimpleQueue[str] = SimpleQueue()
            with queue.work("mail", lambda job: texts.put(job.json()["text"])):
                self.assertEqual([texts.get(timeout=120) for _ in range(3)], ["secret 0", "secret 1", "secret 2"])
            late.close()
        self.assertEqual([("not-sent" in line, "secret" in line) for line in logs.output], [(True, False)])

    def test_session_submits_only_what_is_committed(self) -> None:
        engine = create_engine("sqlite://")
        self.addCleanup(engine.dispose)
        with Session(engine) as session:
            submit = note.on_commit(session).submit
            submit("before any query")
            session.execute(text("select 1"))
            with session.begin_nested():
                submit("kept savepoint")
            with failing(), session.begin_nested():
                with session.begin_nested():
                    submit("kept in a lost savepoint")
                raise ZeroDivisionError
            session.begin_nested()
            submit("open savepoint")
            self.assertEqual(self.notes(), [])
            session.commit()
            for end in session.rollback, session.close:
                submit("dropped")
                end()
                session.commit()
        scoped = scoped_session(sessionmaker(engine))
        note.on_commit(scoped).submit("scoped")
        scoped.commit()
        self.assertEqual(self.notes(), ["before any query", "kept savepoint", "open savepoint", "scoped"])

    def test_async_session_submits_without_blocking_its_loop(self) -> None:
        async def test() -> None:
            engine = create_async_engine("sqlite+aiosqlite://")
            session = async_scoped_session(async_sessionmaker(engine), asyncio.current_task)
            async with session.begin():
                await session.execute(text("select 1"))
                note.on_commit(session).submit("committed")
                with failing():
                    async with session.begin_nested():
                        note.on_commit(session()).submit("lost savepoint")
                        raise ZeroDivisionError
            self.assertEqual(self.notes(), ["committed"])
            self.queue.close()
            note.on_commit(session).submit("fails")
            beside = asyncio.create_task(asyncio.sleep(0))
            with self.assertRaisesRegex(unibus.UnibusError, "gateway-missing"):
                await session.commit()
            self.assertTrue(beside.done())
            await session.remove()
            await engine.dispose()

        self.addCleanup(app.close)
        asyncio.run(test())


class TypesTest(unittest.TestCase):
    def test_mypy_sees_the_arguments_and_the_result_at_each_submission(self) -> None:
        command = [sys.executable, "-m", "mypy", "--strict", "src/unibus/__init__.py", "tests/typed_tasks.py"]
        checked = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
        self.assertEqual(checked.returncode, 0, checked.stdout + checked.stderr)

"""Tasks with Django, SQLAlchemy and mypy, which the package does not depend on."""

# mypy: disable-error-code="import-untyped"

import asyncio
import contextlib
import subprocess
import sys
import unittest
from collections.abc import Iterator

import django
from django.conf import settings
from django.db import connection, transaction
from sqlalchemy import create_engine, text
from sqlalchemy.ext.asyncio import async_scoped_session, async_sessionmaker, create_async_engine
from sqlalchemy.orm import Session, scoped_session, sessionmaker

import unibus
from tests import ROOT
from unibus.testing import FakeQueue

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

    def test_failure_after_the_commit_is_logged_and_stops_no_other_callback(self) -> None:
        self.queue.close()
        self.addCleanup(app.close)
        later: list[str] = []
        with self.assertLogs("unibus", "ERROR") as logs, transaction.atomic():
            note.submit_on_commit("secret")
            transaction.on_commit(lambda: later.append("ran"))
        self.assertEqual(later, ["ran"])
        self.assertRegex(logs.output[0], r"a job of note\(\) is lost.*gateway-missing")
        self.assertNotIn("secret", logs.output[0])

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
            with self.assertLogs("unibus", "ERROR"):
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

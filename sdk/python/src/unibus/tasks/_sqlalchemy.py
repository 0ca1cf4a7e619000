"""Holds submissions back until a session of SQLAlchemy commits. This package imports it only if the program has."""

from __future__ import annotations

import contextlib
import importlib
import sys
from collections.abc import Callable, Coroutine
from typing import Any

from ..sync._twins import run_here

Submit = Callable[[bool], Coroutine[Any, Any, None]]
"""Submits a job, and blocks instead of suspending if it is told to."""

_INFO_KEY = "unibus.submissions"


def on_commit(session: Any, submit: Submit) -> None:
    if hasattr(session, "registry") and callable(session):  # a scoped session
        session = session()
    blocks = not hasattr(session, "sync_session")
    session = session if blocks else session.sync_session
    if "sqlalchemy.orm" not in sys.modules or not isinstance(session, sys.modules["sqlalchemy.orm"].Session):
        raise TypeError(f"on_commit takes a session of SQLAlchemy, or the alias of a database of Django, not a {type(session).__name__}")
    if _INFO_KEY not in session.info:
        session.info[_INFO_KEY] = _Submissions(session)
    session.info[_INFO_KEY].add(_innermost(session) or session.begin(), submit, blocks)  # it begins as `session.add` does


def _innermost(session: Any) -> object:
    return session.get_nested_transaction() or session.get_transaction()


class _Submissions:
    """Those of one session, by the transaction or savepoint that they belong to."""

    def __init__(self, session: object) -> None:
        self._waiting: dict[object, list[tuple[Submit, bool]]] = {}
        self._committed: Any = None
        events = importlib.import_module("sqlalchemy.event")
        events.listen(session, "after_commit", self._on_commit)
        events.listen(session, "after_transaction_end", self._on_end)

    def add(self, transaction: object, submit: Submit, blocks: bool) -> None:
        self._waiting.setdefault(transaction, []).append((submit, blocks))

    def _on_commit(self, session: object) -> None:
        self._committed = _innermost(session)

    def _on_end(self, session: object, transaction: Any) -> None:
        """Comes after each commit and rollback, when the connection is back in its pool."""
        waiting = self._waiting.pop(transaction, [])
        if transaction is not self._committed:
            return
        self._committed = None
        if transaction.nested:
            self._waiting.setdefault(_innermost(session), []).extend(waiting)
            return
        with contextlib.ExitStack() as submissions:  # the failure of one stops no other
            for submit, blocks in reversed(waiting):
                submissions.callback(_run, submit, blocks)


def _run(submit: Submit, blocks: bool) -> None:
    if blocks:
        run_here(submit(True))
    else:  # an AsyncSession commits in a greenlet, from which this lets its event loop go on
        sys.modules["sqlalchemy.util"].await_only(submit(False))

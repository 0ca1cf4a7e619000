"""The hook around calls and jobs."""

from __future__ import annotations

import abc
import contextlib
import contextvars
import logging
import threading
from collections.abc import Callable, Generator
from contextlib import AbstractContextManager
from dataclasses import dataclass, field
from typing import Any, Literal

from ._contexts import context_manager
from ._data import JobPayload

_log = logging.getLogger("unibus")


@dataclass(slots=True, kw_only=True, eq=False)
class Operation:
    """A call or job as a hook sees it. ``call`` and ``submit`` go out; ``serve`` and ``work`` are runs of a handler.

    A spawn of children is seen like a `Room.submit_all`, in each run of the handler that reaches it.
    """

    kind: Literal["call", "serve", "submit", "work"]
    room: str
    """The subject of the room."""
    room_id: str
    service: str
    """Is empty for a `Room.submit_all` to several services."""
    headers: dict[str, str] = field(repr=False)
    """A hook may change those that go out. Those of a `Room.submit_all` are set on each job."""
    peer: str | None = None
    """The endpoint of the caller or submitter. For ``call`` it is that of the worker, once the reply is complete."""
    job_id: str | None = None
    """For `Room.submit` it is known once the job is stored."""
    attempt: int | None = None


Hook = Callable[[Operation], AbstractContextManager[object]]
"""A function that returns a context manager, which surrounds the operation. It sees the operation's error, and cannot suppress it."""

Scope = AbstractContextManager[None]
NO_SCOPE: Scope = contextlib.nullcontext()


@context_manager
def scope_of(hook: Hook, operation: Operation) -> Generator[None, None, None]:
    manager = hook(operation)
    manager.__enter__()
    try:
        yield
    except BaseException as error:
        _leave(manager, error)
        raise
    _leave(manager, None)


def _leave(manager: AbstractContextManager[object], error: BaseException | None) -> None:
    """Only logs a failure of the hook, since the operation has taken effect."""
    try:
        if error is None:
            manager.__exit__(None, None, None)
        else:
            manager.__exit__(type(error), error, error.__traceback__)
    except Exception as failure:
        if failure is not error:
            _log.exception("the hook has failed at the end of an operation")


class DetachedScope:
    """Enters a hook for a stream, which no block surrounds. It uses a copy of the caller's context, so that streams may overlap."""

    def __init__(self, hook: Hook, operation: Operation) -> None:
        self.operation = operation
        self._context = contextvars.copy_context()
        self._manager = self._context.run(hook, operation)
        self._context.run(self._manager.__enter__)
        self._left = threading.Lock()

    def leave(self, error: BaseException | None = None) -> None:
        if self._left.acquire(blocking=False):
            self._context.run(_leave, self._manager, error)


class ScopedHandler(abc.ABC):
    """A handler that enters the hook itself, because it runs outside its task."""

    @abc.abstractmethod
    async def __call__(self, incoming: Any, scope: Scope = NO_SCOPE, input: object = None) -> JobPayload | None: ...

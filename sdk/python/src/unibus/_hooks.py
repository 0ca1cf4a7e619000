"""The hook around calls and jobs."""

from __future__ import annotations

import abc
import contextlib
import contextvars
import logging
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager
from dataclasses import dataclass, field
from typing import Any, Literal

from ._values import Payload

_log = logging.getLogger("unibus")


@dataclass(slots=True, kw_only=True, eq=False)
class Operation:
    """A call or job as a hook sees it. ``call`` and ``submit`` go out; ``serve`` and ``work`` are runs of a handler."""

    kind: Literal["call", "serve", "submit", "work"]
    room: str
    """The subject of the room."""
    room_id: str
    service: str
    headers: dict[str, str] = field(repr=False)
    """A hook may change those that go out. Jobs have headers only in a queue."""
    peer: str | None = None
    """The endpoint of the caller or submitter. For ``call`` it is that of the worker, once the reply is complete."""
    job_id: str | None = None
    """For ``submit`` it is known once the job is stored."""
    attempt: int | None = None


Hook = Callable[[Operation], AbstractContextManager[object]]
"""A function that returns a context manager, which surrounds the operation. It sees the operation's error, and cannot suppress it."""

Scope = AbstractContextManager[None]
NO_SCOPE: Scope = contextlib.nullcontext()


@contextlib.contextmanager
def scope_of(hook: Hook, operation: Operation) -> Iterator[None]:
    suppressed = None
    with hook(operation):
        try:
            yield
        except BaseException as error:
            suppressed = error
            raise
    if suppressed:
        raise suppressed


class DetachedScope:
    """Enters a hook for an operation that no block surrounds, in a copy of the caller's context, so that operations may overlap."""

    def __init__(self, hook: Hook, operation: Operation) -> None:
        self.operation = operation
        self._context = contextvars.copy_context()
        self._stack = contextlib.ExitStack()
        self._context.run(self._stack.enter_context, scope_of(hook, operation))

    def leave(self, error: BaseException | None = None) -> None:
        try:
            self._context.run(self._stack.__exit__, type(error) if error else None, error, error.__traceback__ if error else None)
        except Exception:
            _log.exception("the hook has failed at the end of an operation of %r", self.operation.service)


class ScopedHandler(abc.ABC):
    """A handler that enters the hook itself, because it runs outside its task."""

    @abc.abstractmethod
    async def __call__(self, incoming: Any, scope: Scope = NO_SCOPE) -> Payload | None: ...

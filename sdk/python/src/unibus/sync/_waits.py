"""Lets a thread wait for work on an event loop."""

from __future__ import annotations

import asyncio
import contextlib
import contextvars
import queue
import threading
from collections.abc import Awaitable, Callable, Iterator
from typing import Any, TypeVar

from .._exchange import running_loop
from .._failures import is_refused_at_exit

_T = TypeVar("_T")

_LOOK_SECONDS = 1.0  # a signal that has reached another thread does not end a wait

CancelledError = asyncio.CancelledError
"""Ends a handler whose outcome nobody wants any more. It passes ``except Exception``."""


class Cancellation:
    """Carries the cancellation of a handler's task to its thread."""

    def __init__(self) -> None:
        self.task = asyncio.current_task()
        self.noticed = False
        self._requested = threading.Event()
        self._waits: set[queue.SimpleQueue[Any]] = set()

    def request(self) -> None:
        self._requested.set()
        for wait in self._waits.copy():
            wait.put(None)

    def notice(self, timeout: float | None = 0) -> bool:
        if requested := self._requested.wait(timeout):
            self.noticed = True
        return requested

    def check(self) -> None:
        if self.notice():
            raise CancelledError

    @contextlib.contextmanager
    def interrupting(self, wait: queue.SimpleQueue[Any]) -> Iterator[None]:
        self._waits.add(wait)
        try:
            self.check()
            yield
        finally:
            self._waits.discard(wait)


class _ThisThread:
    """Is no `threading.local`, which all greenlets share if it was made before gevent's patch."""

    _handler: contextvars.ContextVar[tuple[int, Cancellation | None]] = contextvars.ContextVar("handler", default=(0, None))

    @property
    def handler(self) -> Cancellation | None:
        thread, handler = self._handler.get()
        return handler if thread == threading.get_ident() else None

    @handler.setter
    def handler(self, handler: Cancellation | None) -> None:
        self._handler.set((threading.get_ident(), handler))

    def pending_cancellation(self) -> Cancellation | None:
        """A handler is interrupted once, like a task, so that it can still use the bus to clean up."""
        return None if self.handler is None or self.handler.noticed else self.handler

    def handler_task(self) -> asyncio.Task[Any] | None:
        return self.handler.task if self.handler else None


this_thread = _ThisThread()


def start_thread(name: str, work: Callable[..., None], *arguments: object) -> bool:
    """Starts a daemon with a copy of this context. Returns false in `atexit`, where Python starts no thread from 3.12 on."""
    try:
        threading.Thread(target=contextvars.copy_context().run, args=(work, *arguments), name=name, daemon=True).start()
    except RuntimeError as error:
        if not is_refused_at_exit(error):
            raise
        return False
    return True


def wait_on(loop: asyncio.AbstractEventLoop, work: Callable[[], Awaitable[_T]], cancellation: Cancellation | None = None) -> _T:
    """Runs `work` in a task with a copy of this thread's context. Whatever interrupts the wait, such as Ctrl-C, cancels the task."""
    if running_loop() is loop:
        raise RuntimeError("this would block the thread that serves the bus, as in a hook or a log handler: use another thread")
    # Unlike a future, this queue has no lock that a signal's handler could find taken.
    outcome: queue.SimpleQueue[asyncio.Task[_T] | None] = queue.SimpleQueue()
    task: asyncio.Task[_T] | None = None

    async def run() -> _T:
        return await work()

    def begin() -> None:
        nonlocal task
        task = loop.create_task(run(), name="unibus blocking call")
        task.add_done_callback(outcome.put)

    try:
        with cancellation.interrupting(outcome) if cancellation else contextlib.nullcontext():
            loop.call_soon_threadsafe(begin)
            while (done := _take(outcome, loop)) is None:
                if cancellation:
                    cancellation.check()
    except BaseException:
        with contextlib.suppress(RuntimeError):  # the loop is closed
            loop.call_soon_threadsafe(lambda: task and task.cancel())
        raise
    return done.result()


def _take(outcome: queue.SimpleQueue[_T | None], loop: asyncio.AbstractEventLoop) -> _T | None:
    try:
        return outcome.get(timeout=_LOOK_SECONDS)
    except queue.Empty:
        if loop.is_closed():
            raise RuntimeError("the event loop of this bus is closed") from None
        return None

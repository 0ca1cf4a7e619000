"""Lets the threads of a tool use the event loop of its turn."""

from __future__ import annotations

import asyncio
import contextvars
import threading
from collections.abc import Callable, Coroutine
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any, TypeVar

from .._exchange import running_loop

_T = TypeVar("_T")


class ToolThreads:
    """The tasks that threads have begun during one try of a tool. Any thread may use it."""

    def __init__(self) -> None:
        self._loop = asyncio.get_running_loop()
        self._lock = threading.Lock()
        self._futures: list[Future[Any]] = []
        self._has_ended = False

    @property
    def is_on_loop(self) -> bool:
        return running_loop() is self._loop

    def submit(self, work: Coroutine[Any, Any, _T]) -> Future[_T]:
        with self._lock:
            if self._has_ended:
                work.close()
                raise asyncio.CancelledError
            self._futures.append(future := asyncio.run_coroutine_threadsafe(work, self._loop))
            return future

    async def on_loop(self, work: Coroutine[Any, Any, _T]) -> _T:
        """Awaits work on the turn's loop, also from a loop that a thread of the tool runs."""
        return await (work if self.is_on_loop else asyncio.wrap_future(self.submit(work)))

    def end(self) -> None:
        """Frees the threads that still wait."""
        with self._lock:
            self._has_ended = True
        for future in self._futures:
            future.cancel()


async def on_own_thread(work: Callable[[], _T]) -> _T:
    """Runs work that may wait for a person. In the loop's small pool, it could starve the tools beside it, and so keep the job awake."""
    pool = ThreadPoolExecutor(1, "unibus tool")
    try:
        return await asyncio.wrap_future(pool.submit(contextvars.copy_context().run, work))
    finally:
        pool.shutdown(wait=False)

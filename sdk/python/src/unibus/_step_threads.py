"""The threads on which the steps of a service do their blocking work."""

from __future__ import annotations

import asyncio
import concurrent.futures
import contextvars
import os
import sys
from collections.abc import Callable

_ASYNCIO_THREADS = min(32, (os.cpu_count() or 1) + 4)

after_thread_work: contextvars.ContextVar[Callable[[], None]] = contextvars.ContextVar("after_thread_work", default=lambda: None)
"""Frees what the work of a step has left on its thread, which may be idle for long."""


def _work_and_clean_up(work: Callable[[], object]) -> object:
    try:
        return work()
    finally:
        after_thread_work.get()()


class StepThreads:
    """Limits only the work that is still awaited. In asyncio's own pool, a few cancelled calls that hang would stop all later ones."""

    def __init__(self, concurrency: int) -> None:
        self._turns = asyncio.Semaphore(max(concurrency, _ASYNCIO_THREADS))
        self._pool: concurrent.futures.Executor | None = None

    async def call(self, work: Callable[[], object]) -> object:
        loop = asyncio.get_running_loop()
        if not _has_stock_executor(loop):
            return await asyncio.to_thread(_work_and_clean_up, work)
        async with self._turns:
            self._pool = self._pool or concurrent.futures.ThreadPoolExecutor(sys.maxsize, "unibus step")
            return await loop.run_in_executor(self._pool, contextvars.copy_context().run, _work_and_clean_up, work)

    def close(self) -> None:
        """Lets each thread end when its work has."""
        if self._pool:
            self._pool.shutdown(wait=False)


def _has_stock_executor(loop: asyncio.AbstractEventLoop) -> bool:
    """Returns false if the program may have set an executor, on whose size or initializer it relies. uvloop does not tell."""
    executor: object = getattr(loop, "_default_executor", "unknown")
    return executor is None or getattr(executor, "_thread_name_prefix", "") == "asyncio"

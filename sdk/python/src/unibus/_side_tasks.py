"""The tasks that a handler has started beside its own."""

from __future__ import annotations

import asyncio
import contextlib
import contextvars
import gc
import inspect
import logging
from typing import Any

from ._clock import Clock
from ._errors import JobSleep
from ._failures import members_of
from ._operations import RunOperation

_POLL_SECONDS = 0.02
_THREAD_SECONDS = 0.25
_ACQUIRE = inspect.unwrap(asyncio.Semaphore.acquire).__code__

current_run: contextvars.ContextVar[object] = contextvars.ContextVar("current_run")
"""The run of the handler that has started the current task."""


def expect(error: BaseException) -> BaseException:
    """Returns an error that asyncio will not report if it ends the current task, and nobody awaits that."""

    def retrieve(task: asyncio.Task[Any]) -> None:
        if not task.cancelled():
            task.exception()

    with contextlib.suppress(RuntimeError):  # a thread has no task
        if task := asyncio.current_task():
            task.add_done_callback(retrieve)
            task.get_loop().call_soon(task.remove_done_callback, retrieve)  # a task that goes on may fail otherwise
    logging.getLogger("asyncio").addFilter(_is_no_sleep)  # the tasks that await this one are unknown
    return error


def _is_no_sleep(record: logging.LogRecord) -> bool:
    error = record.exc_info[1] if record.exc_info else None
    return error is None or not all(isinstance(each, JobSleep) for each in members_of(error))


def has_branches(waits: list[RunOperation]) -> bool:
    """Returns whether a run with these pending waits may begin another operation."""
    return any(operation.is_loose or not _is_ours(operation.caller) for operation in waits) or _has_other_tasks(waits)


def waits_at_semaphore(run: object) -> bool:
    """Returns whether a task of a run waits at an `asyncio.Semaphore`. Replays that share one would otherwise hold each other."""
    return any(_is_acquiring(task.get_coro()) and context_of(task).get(current_run) is run for task in asyncio.all_tasks())


def _is_acquiring(coroutine: object) -> bool:
    while code := getattr(coroutine, "cr_code", None):
        if code is _ACQUIRE:
            return True
        coroutine = getattr(coroutine, "cr_await", None)
    return False


class BranchPause:
    """Gives a branch some time to begin an operation, for the fake host, which cannot let a run idle. That operation cancels the pause."""

    def __init__(self, seconds: float, clock: Clock) -> None:
        self._seconds = seconds
        self._clock = clock

    async def wait(self, waits: list[RunOperation]) -> None:
        end = self._clock.now() + self._seconds
        await self._clock.sleep(_THREAD_SECONDS if any(operation.is_loose for operation in waits) else _POLL_SECONDS)
        while _has_other_tasks(waits):
            if self._clock.now() > end:
                self._seconds = 2 * _POLL_SECONDS  # they may only await other tasks, and must not delay each wait
                return
            await self._clock.sleep(_POLL_SECONDS)


def _has_other_tasks(waits: list[RunOperation]) -> bool:
    callers = {operation.caller for wait in waits for operation in (wait, *wait.outer)}
    return any(not _is_ours(task) and context_of(task).get(current_run) is waits[0].run for task in asyncio.all_tasks() - callers)


def _is_ours(task: asyncio.Task[Any] | None) -> bool:
    return task is None or task.get_name().startswith("unibus ")


def context_of(task: Any) -> contextvars.Context:
    """Returns the context of a task, or of a callback's handle."""
    held = [task.get_context()] if hasattr(task, "get_context") else gc.get_referents(task)  # the method came with Python 3.12
    return next((each for each in held if isinstance(each, contextvars.Context)), contextvars.Context())

"""Runs the tasks of an app from their start to their drain."""

from __future__ import annotations

import asyncio
import contextlib
import contextvars
import functools
import logging
import math
import os
import signal
import threading
import time
from collections.abc import Awaitable, Callable, Collection, Iterator, Sequence
from dataclasses import dataclass
from typing import TypeVar

from .._connection import Connection, Settings
from .._errors import UnibusError
from .._exits import blame_caller
from .._platform import STOP_SIGNAL
from .._room import Room
from .._services import Service
from .._sigterm import on_sigterm
from .._step_threads import after_thread_work
from ..sync._handlers import in_thread
from . import _django
from ._definition import TaskDefinition
from ._link import OUTAGE_CODES, join_queue, worker_connection
from ._options import picked
from ._schedules import find_left_schedules, store_schedule

_log = logging.getLogger("unibus")

_T = TypeVar("_T")

_PAUSE_SECONDS = 2
_ECHO_SECONDS = 1  # a program that has started this one may pass on a signal that both have got
_LIMITS = ("attempts", "retry_for", "backoff", "time_limit", "rate_limit", "tenant_concurrency", "tenant_rate")


@contextlib.contextmanager
def _on_ctrl_c(stop: Callable[[], object]) -> Iterator[None]:
    """Lets the first Ctrl-C drain, and a later one interrupt that."""
    pid, first = os.getpid(), math.inf

    def handle(number: int, frame: object) -> None:
        nonlocal first
        first = min(first, time.monotonic())
        if os.getpid() != pid or time.monotonic() > first + _ECHO_SECONDS:
            raise KeyboardInterrupt
        blame_caller()
        stop()

    earlier = signal.signal(signal.SIGINT, handle)
    try:
        yield
    finally:
        signal.signal(signal.SIGINT, earlier or signal.SIG_DFL)


@dataclass(kw_only=True)
class Worker:
    """One run of an app."""

    app: object
    subject: str
    settings: Settings
    tasks: Sequence[TaskDefinition]
    known: Collection[str]
    """The names of all tasks of the app, also of those that this worker leaves to others."""
    concurrency: int
    metrics: str | None
    drain: float
    _connection: Connection | None = None

    async def run(self, *, owns_process: bool) -> None:
        """Works until a signal, a cancellation or a failure, and drains after each. A program around it keeps its own signals."""
        serving = asyncio.create_task(self._serve(), name="unibus worker")
        stop = functools.partial(serving.get_loop().call_soon_threadsafe, serving.cancel, context=contextvars.Context())
        with contextlib.ExitStack() as signals:
            if threading.current_thread() is threading.main_thread():
                if owns_process or not callable(signal.getsignal(STOP_SIGNAL)):
                    signals.enter_context(on_sigterm(stop))
                if owns_process:
                    signals.enter_context(_on_ctrl_c(stop))
            try:
                await asyncio.wait([serving])
            finally:
                serving.cancel()
                if self._connection:
                    if self._connection.services:
                        _log.info("stopping: running jobs get %g s", self.drain)
                    await self._connection.close(self.drain)
                await asyncio.wait([serving])
        if not serving.cancelled():
            serving.result()

    async def _serve(self) -> None:
        _log.info("connecting to the queue %s", self.subject)
        connection = self._connection = await Connection.start(self.settings)
        queue = await self._patiently(lambda: join_queue(connection, self.subject))
        if self.metrics:
            _log.info("serving metrics at http://%s/metrics", (await queue.serve_metrics(self.metrics)).address)
        for task in self.tasks:
            if task.options.get("cron"):
                await self._schedule(queue, task)
        try:
            await self._patiently(lambda: find_left_schedules(queue, self.tasks, self.known))
        except UnibusError as error:
            _log.warning("cannot look for schedules that have left the code: %s", error)
        worker_connection.set((self.app, connection))  # each service gives its handlers a copy of this context
        after_thread_work.set(_django.close_connections)
        for service in [self._offer(queue, task) for task in self.tasks]:
            try:
                await service
            except UnibusError as error:
                raise UnibusError(error.code, f"cannot work on the task {service.name!r}: {error.message}") from None
        _log.info("working on %s, %d jobs at a time: %s", self.subject, self.concurrency, ", ".join(task.name for task in self.tasks))
        await connection.until_closed()

    def _offer(self, queue: Room, task: TaskDefinition) -> Service:
        handler = task.handler()
        service = queue.work(
            task.name,
            _django.closing_connections_async(handler) if task.is_async else in_thread(_django.closing_connections(handler)),
            concurrency=min(task.options.get("concurrency") or self.concurrency, self.concurrency),
            total_concurrency=self.concurrency,
            **picked(task.options, *_LIMITS, "error_details", "park_at_once"),
        )
        service._logs_attempts = True
        return service

    async def _schedule(self, queue: Room, task: TaskDefinition) -> None:
        """Fails only for a mistake in the code. A worker that stopped at a full queue, say, would never empty it."""
        try:
            await self._patiently(lambda: store_schedule(queue, task))
        except UnibusError as error:
            if error.code == "invalid-params":
                raise UnibusError(error.code, f"cannot schedule the task {task.name!r}: {error.message}") from None
            _log.warning("the schedule of the task %r stays as it is in the queue: %s", task.name, error)

    async def _patiently(self, work: Callable[[], Awaitable[_T]]) -> _T:
        """Repeats a step of the start while a node or the gateway restarts."""
        assert self._connection
        reported = ""
        while True:
            try:
                return await work()
            except UnibusError as error:
                if error.code not in OUTAGE_CODES or self._connection.gateway.ended.done():
                    raise
                if error.code != reported:
                    reported = error.code
                    _log.warning("waiting for the queue %s: %s", self.subject, error)
            await asyncio.sleep(_PAUSE_SECONDS)

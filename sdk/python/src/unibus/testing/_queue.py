"""A queue for the tasks of an app that needs no process."""

from __future__ import annotations

import asyncio
import concurrent.futures
import contextvars
import functools
import queue
import threading
from collections.abc import Callable

from .._data import RoomInfo
from .._failures import result_of
from .._room import Room
from ..sync._handlers import _ThreadHandler
from ..sync._waits import start_thread
from ..tasks import App
from ._queue_link import QueueLink
from ._queue_store import QueueStore
from ._queued_job import QueuedJob
from ._real_clock import REAL_CLOCK

_MAX_GENERATIONS = 1000
_POLL_SECONDS = 0.01

_is_in_drain = contextvars.ContextVar("is_in_drain", default=False)


class FakeQueue:
    """Takes the submissions of an app in place of its queue, from all threads, until the end of its ``with`` block or `close`.

    It honours keys, groups, ``if_busy``, ``debounce`` and the retry policy. It runs a job only when a test drains it, or waits for a
    result. `App.queue` can find, list, signal, answer and cancel its jobs. It has no schedules, rates, time limits or rights.
    """

    def __init__(self, app: App) -> None:
        app._import_tasks()
        self._app = app
        self._store = QueueStore()
        self._draining = threading.Lock()
        self._outer, app._fake_room = app._fake_room, self._room

    def __enter__(self) -> FakeQueue:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    def close(self) -> None:
        """Gives the app its queue back."""
        if self._app._fake_room == self._room:
            self._app._fake_room = self._outer

    @property
    def submitted(self) -> list[QueuedJob]:
        """The jobs so far, in their order. A duplicate or a skipped submission adds none, and a replaced job leaves the list."""
        return [job for job in self._store.all() if not (job._parent or job._successor)]

    @property
    def spawned(self) -> list[QueuedJob]:
        """The children so far, in their order."""
        return [job for job in self._store.all() if job._parent]

    def drain(self, *, check: bool = True, timeouts: bool = False) -> None:
        """Runs jobs one at a time, with their retries, children and undos, until each has ended or waits for the test.

        Delays, backoffs and sleeps take no time. Plain tasks run on this thread, and so within the test's transaction.

        Args:
            check: Raises the error of the first submitted job that has failed for good, after all others have run.
            timeouts: Lets the time-outs of questions, signals and joins pass too. By default, such a job waits.
        """
        calls: queue.SimpleQueue[Callable[[], object] | None] = queue.SimpleQueue()
        outcome: concurrent.futures.Future[None] = concurrent.futures.Future()

        def start_here(name: str, work: Callable[..., None], *arguments: object) -> bool:
            calls.put(functools.partial(contextvars.copy_context().run, work, *arguments))
            return True

        def run_loop() -> None:
            try:
                outcome.set_result(asyncio.run(self._drain(start_here, check, timeouts)))
            except BaseException as error:
                outcome.set_exception(error)
            calls.put(None)

        start_thread("unibus fake queue", run_loop)
        while call := calls.get():
            call()
        result_of(outcome)

    async def adrain(self, *, check: bool = True, timeouts: bool = False) -> None:
        """Runs jobs like `drain`. Async tasks run on this event loop, and plain ones in threads."""
        await self._drain(start_thread, check, timeouts)

    async def _drain(self, start: Callable[..., bool], check: bool, timeouts: bool) -> None:
        if _is_in_drain.get():
            raise AssertionError("a task waits for a job, but a FakeQueue runs one at a time: spawn that job as a child")
        while not self._draining.acquire(blocking=False):
            await REAL_CLOCK.sleep(_POLL_SECONDS)
        token = _is_in_drain.set(True)
        try:
            failed = await self._run_all(start, timeouts)
        finally:
            _is_in_drain.reset(token)
            self._draining.release()
        if check and failed and failed[0].error is not None:
            raise failed[0].error

    async def _run_all(self, start: Callable[..., bool], timeouts: bool) -> list[QueuedJob]:
        """Returns the submitted jobs that have failed."""
        store, failed = self._store, []
        generations: dict[str, int] = {}
        while (job := store.take()) or (timeouts and store.pass_timeout()):
            if job is None or (task := self._app.tasks.get(job.task)) is None:
                continue
            if (generation := generations.get(job.id, 0)) == _MAX_GENERATIONS:
                raise AssertionError(f"the drain does not end, since each job of {job.task} leads to another: call that task directly")
            definition, known = task._definition, len(store.jobs)
            handler = definition.handler()
            store.put_back(job, await job._run(definition, handler if definition.is_async else _ThreadHandler(handler, start)))
            if len(store.jobs) > known:
                generations |= {each.id: generation + 1 for each in store.all()[known:]}
            if job.phase == "failed" and not job._parent:
                failed.append(job)
        return failed

    def _room(self, blocks: bool) -> Room:
        async def drain() -> None:
            if blocks:
                self.drain(check=False)
            else:
                await self.adrain(check=False)

        info = RoomInfo(id="0" * 32, subject=self._app.subject, role="owner", encrypted=True, history=None, queue=True, flows=True)
        return Room(QueueLink(self._store, self._app._hook, drain), info)

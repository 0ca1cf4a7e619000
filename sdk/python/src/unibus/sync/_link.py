"""Gives each process that uses a blocking bus a connection of its own."""

from __future__ import annotations

import asyncio
import atexit
import contextvars
import threading
from collections.abc import Awaitable, Callable
from typing import TypeVar

from .._connection import Connection, Settings
from .._errors import GatewayError
from .._forks import notice_fork, reset_after_fork
from .._group_turns import NO_TURN, GroupTurn
from .._services import GRACE_SECONDS
from .._submissions import Submission
from .._wire import Json
from ._green import new_loop
from ._waits import this_thread, wait_on

_T = TypeVar("_T")


class _LoopThread:
    """The event loop of all blocking buses. It lasts as long as its process, so no wait can outlast it."""

    _loop: asyncio.AbstractEventLoop | None

    def __init__(self) -> None:
        self._forget()
        reset_after_fork(self._forget)

    def loop(self) -> asyncio.AbstractEventLoop:
        notice_fork()
        with self._lock:
            if self._loop is None:
                self._loop = new_loop()  # first, since other greenlets pass a lock that is older than gevent's patch
                try:
                    threading.Thread(target=self._loop.run_forever, name="unibus", daemon=True).start()
                except BaseException:
                    self._loop = None
                    raise
            return self._loop

    def started(self) -> asyncio.AbstractEventLoop | None:
        notice_fork()
        return self._loop

    def _forget(self) -> None:
        """Does not close an inherited loop, whose selector is still the parent's."""
        self._lock = threading.RLock()
        self._loop = None
        this_thread.handler = None


_thread = _LoopThread()


class BlockingLink:
    """A `Link` whose coroutines block. Only the loop's thread starts gateways, so a fork finds no lock taken."""

    hello: Json

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self._starts: dict[asyncio.AbstractEventLoop, asyncio.Task[Connection]] = {}
        self._closed = False
        atexit.register(self._close)

    def connect(self) -> BlockingLink:
        """Connects now, and not at the first use."""
        try:
            self.hello = self.on_loop(lambda connection: connection.hello)
        except BaseException:
            self._close()
            raise
        return self

    async def request(self, method: str, params: Json) -> Json:
        return self._wait(lambda connection: connection.request(method, params), params.get("submission"))

    def take_turn(self, room: str, jobs: list[Json]) -> GroupTurn:
        return NO_TURN  # a thread makes its next call only after the answer

    def on_loop(self, work: Callable[[Connection], _T]) -> _T:
        async def call(connection: Connection) -> _T:
            return work(connection)

        return self._wait(call)

    async def off_loop(self, work: Callable[[], _T]) -> _T:
        return work()

    async def until_closed(self) -> None:
        self._wait(Connection.until_closed)

    async def close(self, grace: float) -> None:
        self._close(grace)

    def _wait(self, work: Callable[[Connection], Awaitable[_T]], submission: Submission | None = None) -> _T:
        return wait_on(self._loop(), lambda: self._connected(work, submission), this_thread.pending_cancellation())

    def _loop(self) -> asyncio.AbstractEventLoop:
        return _thread.loop()

    async def _connected(self, work: Callable[[Connection], Awaitable[_T]], submission: Submission | None) -> _T:
        return await work(await self._connection(submission))

    async def _connection(self, submission: Submission | None) -> Connection:
        loop = asyncio.get_running_loop()
        start = self._starts.get(loop)
        if not self._closed and (start is None or _has_failed(start)):
            start = self._starts[loop] = contextvars.Context().run(loop.create_task, Connection.start(self.settings))
            start.add_done_callback(_has_failed)  # all who have waited may have timed out
        if start and not start.done():
            await (submission.within(asyncio.wait([start]), "while it connected") if submission else asyncio.wait([start]))
        if start is None or start.cancelled():
            raise GatewayError("closed", "the bus is closed")
        return start.result()

    def _close(self, grace: float = GRACE_SECONDS) -> None:
        closer = this_thread.handler_task()

        async def close() -> None:
            if start := self._starts.get(asyncio.get_running_loop()):
                start.cancel()
                await asyncio.wait([start])
                if not _has_failed(start):
                    await start.result().close(grace, closer)

        self._closed = True
        if loop := _thread.started():  # a forked child may never have used the bus
            wait_on(loop, close)
        atexit.unregister(self._close)


def _has_failed(start: asyncio.Task[Connection]) -> bool:
    return start.done() and (start.cancelled() or start.exception() is not None)

"""The connection through which an app submits. One serves all threads and event loops of a process."""

from __future__ import annotations

import asyncio
import contextvars
import os
from collections.abc import Awaitable, Callable
from typing import TypeVar

from .._bus import Bus
from .._connection import Connection, Settings
from .._data import Retention, RoomInfo
from .._errors import UnibusError
from .._exchange import running_loop
from .._group_turns import NO_TURN, GroupTurn
from .._room import Room
from .._submissions import Submission
from .._wire import Json
from ..sync._link import BlockingLink

_T = TypeVar("_T")

OUTAGE_CODES = frozenset({"unreachable", "outcome-unknown", "not-ready", "node-restarted", "history-unavailable", "gateway-lost"})
_DEV_SIZE = Retention(max_bytes=256 << 20)

worker_connection: contextvars.ContextVar[tuple[object, Connection] | None] = contextvars.ContextVar("worker_connection", default=None)
"""The app whose task runs, and its worker's connection. A task submits through that, which spares its process a second gateway."""


async def join_queue(connection: Connection, subject: str) -> Room:
    """Joins the queue of an app. Under ``unibus dev``, it creates one that is missing."""
    bus = Bus(connection)
    try:
        return await bus.room(subject)
    except UnibusError as error:
        if error.code != "room-not-found":
            raise
    if os.environ.get("UNIBUS_DEV") != "1":
        cure = f"create it with `unibus room create {subject} --queue`, or ask one of its owners for an invitation"
        raise UnibusError("room-not-found", f"there is no queue {subject} of which this identity is a member: {cure}")
    try:
        return await bus.create_room(subject, queue=True, history=_DEV_SIZE)
    except UnibusError as error:
        if error.code != "subject-taken":
            raise
    return await bus.room(subject)  # another process has been faster


class AppLink(BlockingLink):
    """Connects at its first use in each process. It blocks, and `AwaitedLink` is its other face."""

    def __init__(self, app: object, subject: str, settings: Settings) -> None:
        super().__init__(settings)
        self.awaited = AwaitedLink(self)
        self._app = app
        self._subject = subject
        self._queue: RoomInfo | None = None
        self._joins: dict[Connection, asyncio.Task[Room]] = {}

    async def room(self, submission: Submission | None, *, blocks: bool) -> Room:
        queue = self._queue
        if queue is None:

            def join(connection: Connection) -> Awaitable[RoomInfo]:
                return submission.within(self._join(connection), "while it joined the queue") if submission else self._join(connection)

            joined: RoomInfo = self._wait(join, submission) if blocks else await self.run(join, submission)
            queue = self._queue = joined
        return Room(self if blocks else self.awaited, queue)

    async def _join(self, connection: Connection) -> RoomInfo:
        """Joins once for all who wait. Their time-outs must not interrupt the creation of a queue."""

        def on_done(joining: asyncio.Task[Room]) -> None:
            del self._joins[connection]
            if not joining.cancelled():
                joining.exception()  # all who have waited may have timed out

        if connection not in self._joins:
            self._joins[connection] = asyncio.create_task(join_queue(connection, self._subject), name="unibus join")
            self._joins[connection].add_done_callback(on_done)
        return (await asyncio.shield(self._joins[connection])).info

    async def run(self, work: Callable[[Connection], Awaitable[_T]], submission: Submission | None = None) -> _T:
        """Awaits work on the connection's event loop, from any other."""
        if (connection := self.of_worker()) and connection.gateway.home.loop is running_loop():
            return await self._connected(work, submission)
        return await asyncio.wrap_future(asyncio.run_coroutine_threadsafe(self._connected(work, submission), self._loop()))

    def of_worker(self) -> Connection | None:
        app, connection = worker_connection.get() or (None, None)
        is_usable = connection and app is self._app and not (connection.gateway.home.forked or connection.gateway.ended.done())
        return connection if is_usable else None

    def _loop(self) -> asyncio.AbstractEventLoop:
        """Leaves the worker's loop alone if that is the one which would block."""
        connection = self.of_worker()
        return connection.gateway.home.loop if connection and connection.gateway.home.loop is not running_loop() else super()._loop()

    async def _connected(self, work: Callable[[Connection], Awaitable[_T]], submission: Submission | None) -> _T:
        try:
            if (connection := self.of_worker()) and connection.gateway.home.loop is running_loop():
                return await work(connection)
            return await super()._connected(work, submission)
        except UnibusError as error:
            if error.code in ("room-not-found", "removed"):  # another queue may get its subject
                self._queue = None
            raise


class AwaitedLink:
    """A `Link` for any event loop. A stream or a service belongs to one, so it has those only inside a task."""

    hello: Json

    def __init__(self, link: AppLink) -> None:
        self.settings = link.settings
        self._link = link

    def request(self, method: str, params: Json) -> Awaitable[Json]:
        return self._link.run(lambda connection: connection.request(method, params), params.get("submission"))

    def take_turn(self, room: str, jobs: list[Json]) -> GroupTurn:
        return NO_TURN

    def on_loop(self, work: Callable[[Connection], _T]) -> _T:
        connection = self._link.of_worker()
        if connection is None or connection.gateway.home.loop is not running_loop():
            raise RuntimeError("a stream or a service needs a connection of this event loop: take the queue from unibus.connect()")
        return connection.on_loop(work)

    async def off_loop(self, work: Callable[[], _T]) -> _T:
        return await asyncio.to_thread(work)

    async def until_closed(self) -> None:
        await self._link.run(Connection.until_closed)

    async def close(self, grace: float) -> None:
        await asyncio.to_thread(self._link._close, grace)

"""The state of one request, and the event loop that may touch it."""

from __future__ import annotations

import asyncio
import copy
import os
from collections import deque
from collections.abc import Callable

from ._clock import LOOP_CLOCK
from ._errors import UnibusError
from ._wire import Json


def running_loop() -> asyncio.AbstractEventLoop | None:
    try:
        return asyncio.get_running_loop()
    except RuntimeError:
        return None


class Home:
    """The process and the event loop that read a gateway. A wait anywhere else would never end."""

    def __init__(self) -> None:
        self.loop = asyncio.get_running_loop()
        self._pid = os.getpid()

    @property
    def forked(self) -> bool:
        return os.getpid() != self._pid

    def check(self) -> None:
        if self.forked:
            raise RuntimeError("this bus was connected before a fork: connect again in this process, or use unibus.sync.connect()")
        running = running_loop()
        # A program may make streams and services between two runs of its loop.
        if running is not self.loop and (running or self.loop.is_running() or self.loop.is_closed()):
            raise RuntimeError("this bus belongs to another event loop: connect on this loop, or use unibus.sync.connect()")


class Exchange:
    """The state of one request, or of one incoming call or job."""

    def __init__(self, home: Home, id: int | str, method: str = "", line: bytes = b"") -> None:
        self.id = id
        self.method = method
        self.unwritten = line
        self.size = len(line)
        self.waits_for: tuple[str, str] | None = None
        """The room and the service, if this is a call with `wait`."""
        self.offer = line if method in ("serve", "work", "jobs.metrics") else b""
        """The line that a gateway gets again when it follows a lost one."""
        self.is_held = False
        """The offer is not made again yet, since handlers of a lost gateway take all its slots."""
        self.awaited = False
        self.opened = False
        self.cancelled = False
        self.ended = False
        self.half_closed = False
        self.is_stopping = False
        """The worker has cancelled the handler of this call or job."""
        self.items: deque[Json] = deque()
        self.result: Json | None = None
        self.error: UnibusError | None = None
        self.on_item: Callable[[Json], None] = self.items.append
        self.on_result: Callable[[Json], object] | None = None
        self.on_error: Callable[[UnibusError], object] | None = None
        self.clock = LOOP_CLOCK
        self._home = home
        self._waiters: list[asyncio.Future[None]] = []

    def wake(self) -> None:
        for waiter in self._waiters:
            if not waiter.done():
                waiter.set_result(None)

    def succeed(self, result: Json) -> None:
        self.result, self.ended = result, True
        self.wake()
        if self.on_result:
            self.on_result(result)

    def fail(self, error: UnibusError) -> None:
        self.error, self.ended = error, True
        self.wake()
        if self.on_error:
            self.on_error(error)

    def check(self) -> None:
        if self.error:
            raise copy.copy(self.error)  # each waiter gets its own traceback

    async def until(self, condition: Callable[[], object] | None = None) -> None:
        """Waits for the condition, or for the end."""
        while not (self.ended or (condition and condition())):
            self._home.check()
            waiter = self._home.loop.create_future()
            self._waiters.append(waiter)
            try:
                await waiter
            finally:
                self._waiters.remove(waiter)

    async def at_most(self, seconds: float, condition: Callable[[], object] | None = None) -> None:
        """Waits like `until`, but gives up in silence."""

        has_passed = False

        def give_up() -> None:
            nonlocal has_passed
            has_passed = True
            self.wake()

        timer = self.clock.call_later(seconds, give_up)
        try:
            await self.until(lambda: has_passed or (condition and condition()))
        finally:
            timer.cancel()

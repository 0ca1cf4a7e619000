"""The time and the timers of a run."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable
from typing import Any, Protocol


class Alarm(Protocol):
    def cancel(self) -> None: ...


class Clock:
    """Is the clock of the event loop. The fakes have another, since a test may freeze this one."""

    def now(self) -> float:
        return time.monotonic()

    def call_later(self, seconds: float, callback: Callable[[], object]) -> Alarm:
        return asyncio.get_running_loop().call_later(seconds, callback)

    async def sleep(self, seconds: float) -> None:
        await self.wait(asyncio.Future(), seconds)

    async def wait(self, future: asyncio.Future[Any], seconds: float) -> None:
        """Waits until a future is done or the time has passed. It neither cancels that future nor raises its error."""
        passed = asyncio.Future[None]()
        alarm = self.call_later(seconds, passed.cancel)
        try:
            await asyncio.wait([future, passed], return_when=asyncio.FIRST_COMPLETED)
        finally:
            alarm.cancel()


LOOP_CLOCK = Clock()

"""Gives a handler the time to react before its run goes on."""

from __future__ import annotations

import asyncio
from collections.abc import Callable

from ._clock import Alarm, Clock

_TURNS = 8  # of the event loop: each level of nested tasks takes one to begin, and two to pass on its end


async def let_tasks_react() -> None:
    for _ in range(_TURNS):
        await asyncio.sleep(0)


class RunPace:
    """Calls a function once after any number of changes."""

    def __init__(self, advance: Callable[[], None], clock: Clock) -> None:
        self._advance = advance
        self._clock = clock
        self._turns = 0
        self._loop: asyncio.AbstractEventLoop | None = None  # a test may call one fake on several loops in turn
        self._alarms: list[Alarm] = []

    @property
    def is_due(self) -> bool:
        return self._loop is not None

    def soon(self, *, pause: bool = False) -> None:
        if pause:
            self._turns = _TURNS
        if self._loop is not (loop := asyncio.get_running_loop()):
            self._loop = loop
            loop.call_soon(self._turn)

    def after(self, seconds: float) -> None:
        """Sets an alarm, which lasts until the next call of the function."""
        self._alarms.append(self._clock.call_later(seconds, self.soon))

    def _turn(self) -> None:
        self._loop = None
        if self._turns:
            self._turns -= 1
            self.soon()
            return
        while self._alarms:
            self._alarms.pop().cancel()
        self._advance()

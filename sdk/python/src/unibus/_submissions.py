"""Bounds the time of a submission, and tells after a failure whether its job may be stored."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Awaitable, Callable
from typing import TypeVar

from . import _wire
from ._errors import UnibusError
from ._exchange import Exchange
from ._wire import Json

_T = TypeVar("_T")

_ANSWER_SECONDS = 0.5  # for the gateway to say how its own time-out has ended
_UNCERTAIN = frozenset({"outcome-unknown", "gateway-lost", "closed", "cancelled", "deadline", "internal"})


class Submission:
    """One call of `Room.submit` or `Room.submit_all`. Its requests to the gateway have it as the param ``submission``."""

    def __init__(self, timeout: float | None) -> None:
        _wire.millis(timeout)  # refuses what is no duration
        self._timeout = timeout
        self._deadline = None if timeout is None else time.monotonic() + timeout
        self._exchange: Exchange | None = None

    def left(self, margin: float = 0) -> float | None:
        return None if self._deadline is None else max(self._deadline + margin - time.monotonic(), 0)

    def limit(self) -> Json:
        """Returns the param with which the gateway keeps the time-out. Raises if that has passed."""
        self._exchange = None
        if (left := self.left()) == 0:
            raise self.late("before it could be sent")
        return {"timeout_ms": _wire.timeout(left)}

    def late(self, when: str) -> UnibusError:
        """Returns the error of a time-out at this moment."""
        problem = f"the submission has timed out after {self._timeout:g} s, {when}"
        if self._exchange is None or self._exchange.unwritten:
            return UnibusError("not-sent", f"{problem}. The job is not stored: submit it again")
        error = UnibusError("outcome-unknown", f"{problem}. The job may be stored: submit it again only with a key")
        error.may_be_stored = True
        return error

    async def within(self, work: Awaitable[_T], when: str, *, sends: bool = False) -> _T:
        """Awaits what comes before a request, or what also `sends` one."""
        try:
            return await asyncio.wait_for(work, self.left(2 * _ANSWER_SECONDS if sends else 0))
        except asyncio.TimeoutError:
            raise self.late(when) from None

    async def until_answered(self, exchange: Exchange, cancel: Callable[[Exchange], None]) -> None:
        self._exchange = exchange
        if exchange.unwritten and (left := self.left()) is not None:
            await exchange.at_most(left, lambda: not exchange.unwritten)
        if (left := self.left(0 if exchange.unwritten else _ANSWER_SECONDS)) is None:
            await exchange.until()
        else:
            await exchange.at_most(left)
        if not exchange.ended:
            cancel(exchange)
            raise self.late("behind other requests" if exchange.unwritten else "without an answer of the gateway")
        try:
            exchange.check()
        except UnibusError as error:
            error.may_be_stored = not exchange.unwritten and error.code in _UNCERTAIN
            raise
        self._exchange = None

"""Carries the requests that change nothing on the bus over to the gateway that follows a lost one."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Awaitable, Callable

from . import _wire
from ._errors import GatewayError, error_of
from ._wire import Json

_READS = frozenset({"page", "present", "jobs.wait", "jobs.content", "jobs.search", "jobs.stats", "jobs.step", "conversations.turns"})


def is_read(method: str) -> bool:
    return method in _READS or method.endswith((".get", ".list"))


class Reads:
    """Lets a wait for a result, and a read with a time-out, go on for all their time. Any other read is repeated as a new request."""

    def __init__(self, request: Callable[[str, Json], Awaitable[Json]]) -> None:
        self._request = request
        self._may_ask = asyncio.Event()
        self._resumptions = 0
        self._ended = False

    def resume(self) -> None:
        self._resumptions += 1
        self._may_ask.set()

    def pause(self) -> None:
        self._may_ask.clear()

    @property
    def is_paused(self) -> bool:
        return not self._may_ask.is_set()

    async def until_resumed(self) -> None:
        while self.is_paused:
            await self._may_ask.wait()

    def end(self) -> None:
        """Lets each read fail with the reason for which the bus has ended."""
        self._ended = True
        self.resume()

    async def ask(self, method: str, params: Json) -> Json:
        deadline = time.monotonic() + params["timeout_ms"] / 1000 if params.get("timeout_ms") else None
        while True:
            if deadline or method == "jobs.wait":
                await self._resume_by(deadline)
                params = params | {"timeout_ms": _wire.timeout(_left(deadline))}
            was_paused, resumptions = self.is_paused, self._resumptions
            try:
                return await self._request(method, params)
            except GatewayError:
                had_gateway = not was_paused or resumptions != self._resumptions
                if self._ended or not had_gateway:
                    raise

    async def _resume_by(self, deadline: float | None) -> None:
        try:
            if self.is_paused:
                await asyncio.wait_for(self.until_resumed(), _left(deadline))
        except asyncio.TimeoutError:
            message = "the gateway was lost, and no other has connected within the time-out: try again"
            raise error_of({"message": message, "data": {"code": "deadline", "ran": "unknown"}}) from None


def _left(deadline: float | None) -> float | None:
    return None if deadline is None else deadline - time.monotonic()

"""Shares the gateway's space for waiting calls among services."""

from __future__ import annotations

import asyncio
import json
from collections import OrderedDict, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field

from . import _wire
from ._errors import error_of
from ._exchange import Exchange


@dataclass(slots=True)
class _Share:
    """What one service has in the gateway, and its calls that are held here, with the timers of their deadlines."""

    calls: int = 0
    size: int = 0
    held: OrderedDict[Exchange, asyncio.TimerHandle | None] = field(default_factory=OrderedDict)


class WaitingCalls:
    """Holds the calls with `wait` that the gateway has no space for, in order and until their deadlines.

    A service gets no more space than it leaves free, so its burst does not hold up calls to other services.
    """

    def __init__(self, loop: asyncio.AbstractEventLoop, most_calls: int, most_bytes: int) -> None:
        self._loop = loop
        self._free_calls = most_calls
        self._free_bytes = most_bytes
        self._shares: defaultdict[object, _Share] = defaultdict(_Share)

    def admit(self, exchange: Exchange) -> bool:
        """Takes space for a new call, unless it must be held."""
        share = self._shares[exchange.waits_for]
        return not share.held and self._take_space(share, exchange)

    def hold(self, exchange: Exchange, timeout_ms: int) -> None:
        timer = self._loop.call_later(timeout_ms / 1000, self._expire, exchange) if timeout_ms else None
        self._shares[exchange.waits_for].held[exchange] = timer

    def admit_held(self) -> Iterator[Exchange]:
        """Yields the held calls that have space now, each with the rest of its time-out."""
        for target, share in list(self._shares.items()):
            while share.held and self._take_space(share, next(iter(share.held))):
                exchange, timer = share.held.popitem(last=False)
                if timer:
                    message = json.loads(exchange.unwritten)
                    message["params"]["timeout_ms"] = _wire.timeout(timer.when() - self._loop.time())
                    exchange.unwritten = _wire.line(message)
                    timer.cancel()
                yield exchange
            if not (share.calls or share.held):
                del self._shares[target]

    def release(self, exchange: Exchange) -> None:
        """Frees the space of an admitted call."""
        self._count(self._shares[exchange.waits_for], -1, -exchange.size)

    def remove(self, exchange: Exchange) -> None:
        """Forgets a held call."""
        if timer := self._shares[exchange.waits_for].held.pop(exchange):
            timer.cancel()

    def remove_all(self) -> list[Exchange]:
        held = [exchange for share in self._shares.values() for exchange in share.held]
        for exchange in held:
            self.remove(exchange)
        return held

    def _take_space(self, share: _Share, exchange: Exchange) -> bool:
        fits = share.calls < self._free_calls and share.size + exchange.size <= self._free_bytes
        if fits:
            self._count(share, 1, exchange.size)
        return fits

    def _count(self, share: _Share, calls: int, size: int) -> None:
        share.calls += calls
        share.size += size
        self._free_calls -= calls
        self._free_bytes -= size

    def _expire(self, exchange: Exchange) -> None:
        self.remove(exchange)
        message = "the time-out has passed while the call waited behind earlier ones: add workers, or give a longer timeout"
        exchange.fail(error_of({"message": message, "data": {"code": "busy", "ran": "no"}}))

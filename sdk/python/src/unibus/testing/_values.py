"""Shared values in memory."""

from __future__ import annotations

import contextlib
import itertools
import threading
from collections.abc import Mapping

from .. import _wire, sync
from .._data import ValueChange
from .._errors import UnibusError, ValueChangedError
from .._exchange import Exchange
from .._gateway import Gateway
from .._launch import Launch
from .._room_values import RoomValues
from .._streams import Stream
from .._wire import Json
from ..sync._link import _thread
from ..sync._waits import wait_on
from ._contents import ENDPOINT, small_content
from ._real_clock import REAL_CLOCK


class _Watch(Gateway):
    """Feeds one stream, and starts no process."""

    def __init__(self, prefix: str) -> None:
        super().__init__(Launch("", {}, ()))
        self.prefix = prefix
        self.exchange = Exchange(self.home, 1)
        self.exchange.opened = True
        self.exchange.clock = REAL_CLOCK

    def acknowledge(self, exchange: Exchange, seq: int, confirmed: int | None = None) -> None:
        pass

    def cancel(self, exchange: Exchange) -> None:
        exchange.cancelled = True
        exchange.succeed({})

    def report(self, change: Json) -> None:
        if change["name"].startswith(self.prefix) and not self.exchange.ended:
            self.exchange.items.append(change)
            with contextlib.suppress(RuntimeError):  # the loop is closed
                self.home.loop.call_soon_threadsafe(self.exchange.wake)


class FakeValues(RoomValues):
    """Stands for ``room.values``, on any thread. It begins with `values`, which are text, bytes or values for JSON."""

    def __init__(self, values: Mapping[str, object] | None = None) -> None:
        super().__init__(self._answer, self._begin_watch)
        self.blocking: sync.RoomValues = sync.RoomValues(RoomValues(self._answer, self._begin_blocking_watch))
        """The same values, for blocking code."""
        self._lock = threading.Lock()
        self._versions = itertools.count(1)
        self._stored: dict[str, Json] = {}
        self._watches: list[_Watch] = []
        for name, value in (values or {}).items():
            self.blocking.put(name, _wire.replyable(value))

    async def _answer(self, method: str, params: Json) -> Json:
        with self._lock:
            if method == "values.list":
                return {"values": [self._stored[name] for name in sorted(self._stored) if name.startswith(params["prefix"])], "more": False}
            name = params["name"]
            if not 1 <= len(name) <= 256:
                raise UnibusError("invalid-params", "the name of a value has 1 to 256 characters")
            if method == "values.get":
                return self._state(name)
            version = self._stored.get(name, {}).get("version", 0)
            if params["if_version"] not in (None, version):
                raise ValueChangedError("value-changed", f"the value {name!r} has the version {version}: get it again")
            return self._store(name, params) if method == "values.put" else {"changed": self._remove(name)}

    def _store(self, name: str, body: Json) -> Json:
        content = small_content("a value", body["text"] if "text" in body else _wire.content({"type": "application/octet-stream", **body}))
        self._stored[name] = {
            "name": name,
            "version": next(self._versions),
            "writer": ENDPOINT,
            "writer_name": "alice",
            **_wire.payload(content),
        }
        self._report(name)
        return self._stored[name]

    def _remove(self, name: str) -> bool:
        if existed := name in self._stored:
            del self._stored[name]
            self._report(name)
        return existed

    def _state(self, name: str) -> Json:
        return {"name": name, "value": self._stored.get(name)}

    def _report(self, name: str) -> None:
        for watch in self._watches:
            watch.report(self._state(name))

    def _begin_watch(self, prefix: str) -> Stream[ValueChange]:
        watch = _Watch(prefix)
        with self._lock:
            for name in sorted(self._stored):
                watch.report(self._state(name))
            self._watches.append(watch)
        return Stream(watch, watch.exchange, _wire.value_change)

    def _begin_blocking_watch(self, prefix: str) -> Stream[ValueChange]:
        async def begin() -> Stream[ValueChange]:
            return self._begin_watch(prefix)

        return wait_on(_thread.loop(), begin)

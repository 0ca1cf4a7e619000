"""Warns when the handlers in all slots of a service wait for jobs of that service, which this worker then cannot run."""

from __future__ import annotations

import asyncio
import contextlib
import contextvars
import logging
import weakref
from collections.abc import Iterator

from ._wire import Json

_log = logging.getLogger("unibus")

_PATIENCE_SECONDS = 2.0  # spares handlers whose results are about to come

_slot: contextvars.ContextVar[tuple[SlotWatch, weakref.ref[asyncio.Task[object]]]] = contextvars.ContextVar("slot")
"""The task holds its context, so only a collection of cycles would free a job if the context held the task."""


class SlotWatch:
    """The waits of the handlers of one service, on its event loop. It warns once."""

    def __init__(self, offer: Json) -> None:
        self.room: str = offer["room"]
        self.service: str = offer["service"]
        self._slots: int = offer["concurrency"] or 16
        self._waits: dict[asyncio.Task[object], int] = {}
        self._timer: asyncio.TimerHandle | None = None
        self._has_warned = False

    def enter(self) -> None:
        """Marks the current task as a handler, for the tasks and threads that it starts too."""
        if task := asyncio.current_task():
            _slot.set((self, weakref.ref(task)))
            task.add_done_callback(lambda ended: self.count(ended, 0))

    def count(self, handler: asyncio.Task[object], change: int) -> None:
        waits = self._waits.pop(handler, 0) + change
        if waits > 0 and not handler.done():
            self._waits[handler] = waits
        if len(self._waits) >= self._slots and not self._has_warned:
            self._timer = self._timer or handler.get_loop().call_later(_PATIENCE_SECONDS, self._warn)
        elif self._timer:
            self._timer.cancel()
            self._timer = None

    def _warn(self) -> None:
        self._has_warned = True
        _log.warning(
            "the handlers in all %d slots of the service %r wait for jobs of that service, which only another worker can run now: "
            "give those jobs a service of their own",
            self._slots,
            self.service,
        )


@contextlib.contextmanager
def waiting_for(room: str, service: str) -> Iterator[None]:
    """Surrounds the wait for a job, on the event loop of the bus that waits."""
    slot = _slot.get(None)
    if slot is None or (room, service) != (slot[0].room, slot[0].service) or (handler := slot[1]()) is None:
        yield
        return
    watch = slot[0]

    def count(change: int) -> None:
        with contextlib.suppress(RuntimeError):  # the handler's loop, which may be another, is closed
            handler.get_loop().call_soon_threadsafe(watch.count, handler, change)

    count(1)
    try:
        yield
    finally:
        count(-1)

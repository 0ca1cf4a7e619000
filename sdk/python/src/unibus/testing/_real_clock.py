"""The clock of the fakes, which goes on while a test has frozen `time.monotonic`, and with it the timers of asyncio."""

from __future__ import annotations

import asyncio
import contextlib
import functools
import sys
import threading
import time
from collections.abc import Callable

from .._clock import Alarm, Clock

if sys.platform == "win32":
    _now = functools.partial(time.monotonic)  # freezegun also replaces the bare function in each module
else:
    _now = functools.partial(time.clock_gettime, time.CLOCK_MONOTONIC)


class _ThreadAlarm:
    """Rings once, by a thread or by the event loop. The loop comes first if a test moves its time ahead."""

    def __init__(self, seconds: float, callback: Callable[[], object]) -> None:
        self._callback = callback
        self._loop = asyncio.get_running_loop()
        self._handle = self._loop.call_later(seconds, self._ring)
        self._thread = threading.Timer(min(seconds, threading.TIMEOUT_MAX), self._ring_on_loop)
        self._thread.daemon = True
        self._thread.start()

    def cancel(self) -> None:
        self._handle.cancel()
        self._thread.cancel()

    def _ring_on_loop(self) -> None:
        with contextlib.suppress(RuntimeError):  # the loop is closed
            self._loop.call_soon_threadsafe(self._ring)

    def _ring(self) -> None:
        if not self._handle.cancelled():
            self.cancel()
            self._callback()


class _RealClock(Clock):
    def now(self) -> float:
        return _now()

    def call_later(self, seconds: float, callback: Callable[[], object]) -> Alarm:
        return _ThreadAlarm(seconds, callback)


REAL_CLOCK = _RealClock()

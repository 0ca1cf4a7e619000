"""Slows a handler down that catches every error, and so goes on calling although its run is over."""

from __future__ import annotations

import asyncio
import itertools
import logging
from collections.abc import Iterable
from typing import Any

_log = logging.getLogger("unibus")

PAUSE_SECONDS = 0.1
_MOST_WITHOUT_PAUSE = 2000
_WARNING = (
    "the handler of %s has gone on after %d refused calls although its run is over, so each further call pauses first: "
    "its loop catches every error, but must let this one pass, such as JobSleep, CancelledError or the error that fails the run"
)


class Refusals:
    """The refused calls of one run. Any thread may use it."""

    def __init__(self, label: str) -> None:
        self._label = label
        self._numbers = itertools.count(1)

    def count(self) -> bool:
        """Returns whether the call must pause."""
        number = next(self._numbers)
        if number == _MOST_WITHOUT_PAUSE + 1:
            _log.warning(_WARNING, self._label, _MOST_WITHOUT_PAUSE)
        return number > _MOST_WITHOUT_PAUSE


def disown(tasks: Iterable[asyncio.Task[Any] | None]) -> None:
    """Keeps `asyncio.run` from waiting for tasks that may swallow each cancel. See "Extending" in the manual of asyncio."""
    for task in tasks:
        if task:
            asyncio._unregister_task(task)

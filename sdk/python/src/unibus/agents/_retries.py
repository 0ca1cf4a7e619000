"""Tries a step again while its model or tool is busy."""

from __future__ import annotations

import logging
import random
import time
from collections.abc import Awaitable, Callable
from typing import TypeVar

from .._errors import RetryAfterError
from .._job_labels import label_of
from ._run import TurnRun

_log = logging.getLogger("unibus")

_PATIENCE_SECONDS = 600.0
_LONGEST_BACKOFF_SECONDS = 20.0

_T = TypeVar("_T")


class _NextTry(RetryAfterError):
    """Ends one try, also of a step that keeps failures. A replay raises it again, so it holds nothing of the error of that try."""


class PatientStep:
    """One step with its tries. Each try restarts the step's output, and finds the answers and inner steps of the last."""

    def __init__(self, run: TurnRun, name: str) -> None:
        self._run = run
        self._name = name
        self._backoff = 1.0
        self._paused = 0.0
        self._busy_since: float | None = None

    async def run(self, work: Callable[[], Awaitable[_T]], *, keep_failure: bool = False) -> _T:
        while True:
            try:
                return await self._run.job.step(self._name, work, keep_failure=keep_failure)
            except _NextTry:
                continue

    async def retry_if_patient(self, least_delay: float, reason: str) -> None:
        """Pauses and ends this try, or returns if no other may follow. The work calls it, so the job does not park meanwhile."""
        if not self._run.may_repeat_caller():
            return
        job, now = self._run.job, time.monotonic()
        if self._busy_since is None:
            self._busy_since = now
            _log.warning("the step %r of %s is tried again for up to ten minutes, after %s", self._name, label_of(job), reason)
        delay = max(least_delay, self._backoff * random.uniform(0.75, 1.25))
        if max(now - self._busy_since, self._paused) + delay > _PATIENCE_SECONDS:
            return
        self._paused += delay
        self._backoff = min(2 * self._backoff, _LONGEST_BACKOFF_SECONDS)
        await job.progress(f"{self._name} was delayed by {reason[:36]}")
        await self._run.pause(delay)
        await job.progress("")
        raise _NextTry("busy", "the step is tried again", 0)

"""Counts the tries of a step, and chooses the pauses between them."""

from __future__ import annotations

import json
import math
from dataclasses import dataclass

from . import _wire
from ._errors import PermanentError, RetryAfterError
from ._failures import chosen_error, is_wrong_argument

_MOST_ATTEMPTS = 1000
_FIRST_SAVES = 5  # each takes one of the job's steps
_MOST_SAVES = 20  # with those of the pauses that would mislead the clock
_HOUR_MS = 3_600_000
_LONGEST_PAUSE_MS = 3650 * 24 * _HOUR_MS
_LONG_PAUSE_MS = 5000  # a job parks during such a pause


@dataclass(frozen=True)
class FailedTry:
    """A try that another follows. Its `fail` holds this in place of an error."""

    number: int
    until_ms: int
    pause_ms: int
    is_fixed: bool
    """A `RetryAfterError` has given the pause."""
    saves: int
    """Counts the earlier saves of this step's tries."""
    is_replayed: bool = False
    needs_save: bool = False

    @staticmethod
    def read(text: str) -> FailedTry | None:
        """Returns nothing for the text of an error."""
        try:
            data = json.loads(text)
            return FailedTry(int(data["try"]), int(data["until"]), int(data["pause"]), bool(data.get("fixed")), int(data["parked"]), True)
        except (ArithmeticError, KeyError, RecursionError, TypeError, ValueError):
            return None

    @property
    def text(self) -> str:
        fixed = {"fixed": True} if self.is_fixed else {}
        data = {"try": self.number, "until": self.until_ms, "pause": self.pause_ms, **fixed, "parked": self.saves}
        return json.dumps(data, separators=(",", ":"))

    @property
    def has_long_pause(self) -> bool:
        return self.pause_ms >= _LONG_PAUSE_MS


class NextTry(Exception):
    """Ends a try that another follows. No handler sees it."""

    def __init__(self, failed: FailedTry) -> None:
        self.failed = failed


class StepTries:
    """The tries of one call of `step`."""

    def __init__(self, attempts: int, backoff: float) -> None:
        if isinstance(attempts, bool) or not isinstance(attempts, int) or not 1 <= attempts <= _MOST_ATTEMPTS:
            raise ValueError(f"a step has 1 to {_MOST_ATTEMPTS} attempts, not {attempts!r}")
        self.last: FailedTry | None = None
        self._attempts = attempts
        self._backoff_ms = _wire.millis(backoff) or 0
        self._number = 1
        self._saves = 0
        self._fixed_ms: int | None = None  # the pause of the last saved try, if its error has given that

    @property
    def has_next(self) -> bool:
        return self._number < self._attempts

    def count(self, last: FailedTry, now_ms: int, *, follows_failed_attempt: bool) -> None:
        """Finds the number of the try that is about to work."""
        if last.is_replayed and follows_failed_attempt:
            self._number, self._saves = 1, 0
            return
        self._number, self._saves = last.number + 1, last.saves + (last.is_replayed or (last.needs_save and last.has_long_pause))
        if last.is_replayed or last.needs_save:
            self._fixed_ms = last.pause_ms if last.is_fixed else None
        if last.is_replayed and self._saves >= _FIRST_SAVES:  # later tries were not saved, so only the clock tells of them
            due_ms = last.until_ms
            while self.has_next and (due_ms := due_ms + self._assumed_pause()) <= now_ms:
                self._number += 1

    def fail(self, error: BaseException | None, now_ms: int) -> FailedTry | None:
        """Takes the error of a try that has a next one, or its time-out. Returns nothing if no further try could help."""
        chosen = None if error is None else chosen_error(error)
        if error is not None and (isinstance(error, PermanentError) or isinstance(chosen, PermanentError) or is_wrong_argument(error)):
            return None
        asked = chosen.delay * 1000 if isinstance(chosen, RetryAfterError) else None
        pause_ms = math.ceil(max(0, min(_LONGEST_PAUSE_MS, self._backoff() if asked is None else asked)))
        assumed_ms = self._assumed_pause()
        misleads_clock = pause_ms > 2 * assumed_ms or assumed_ms > 2 * pause_ms
        needs_save = self._saves < (_MOST_SAVES if misleads_clock else _FIRST_SAVES)
        return FailedTry(self._number, now_ms + pause_ms, pause_ms, asked is not None, self._saves, needs_save=needs_save)

    def _assumed_pause(self) -> int:
        """Returns the pause that a replay assumes after this try, unless the try is saved."""
        return self._backoff() if self._fixed_ms is None else self._fixed_ms

    def _backoff(self) -> int:
        return min(self._backoff_ms << max(self._number - 1, 0), max(self._backoff_ms, _HOUR_MS))

"""Bounds the time for which a replay holds an operation that misses events: rule 4a of docs/internals/job-runs.md."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Mapping, Sequence

LATE_SECONDS = 0.05
"""What happens after this long without an event may follow a timer or a pause."""
LEAST_HOLD_SECONDS = 0.1
_SHORT_HOLD_SECONDS = 1.0
_YOUNG_SECONDS = 5.0  # a hold for older events would become the step's duration, and so delay each later replay
_UNTIL_TIMEOUT = math.inf


class RunHolds:
    """Knows the events of earlier runs by their places, and shares the places of beginnings and closings with `RunPast`."""

    def __init__(
        self, ages_ms: Iterable[int], begins: Mapping[str, int], closings: Mapping[str, int], start_of: Callable[[str], int]
    ) -> None:
        self._begins = begins
        self._start_of = start_of
        self._closings = closings
        self._ages_ms = list(ages_ms)
        self._times_ms = _on_one_clock(self._ages_ms)
        self._released: set[str] = set()
        self._batch_end = -1  # the operations that began before this place have left their noted order
        self._batch_start = 0  # the steps that began before this place keep their holds in order, since a timer may be running around them

    def is_released(self, id: str) -> bool:
        return id in self._released

    def follows_quiet(self, place: int) -> bool:
        return self._times_ms[place] - (self._times_ms[place - 1] if place else 0) >= LATE_SECONDS * 1000

    def seconds_of(
        self,
        id: str,
        missed: Sequence[int],
        open_ids: Iterable[str],
        *,
        misses_late_beginning: bool,
        is_step: bool,
        is_stored: bool,
        is_limited: bool,
    ) -> float | None:
        """Returns how long an operation without a noted cancel is held from its beginning, or nothing if its batch is no longer held.

        `is_limited` says that a task of the run waits at a semaphore, which a held step may occupy. The replay then counts as out of order.
        """
        is_in_order = not is_limited and all(other in self._begins and self._start_of(other) < missed[0] for other in open_ids)
        first_took = self._first_took(id, is_stored) if is_step else _UNTIL_TIMEOUT
        if misses_late_beginning:
            if is_in_order:
                return _UNTIL_TIMEOUT
            age = max(self._ages_ms[place] for place in missed) / 1000
            if is_step and is_stored and id not in self._closings and age < _YOUNG_SECONDS:
                return age + _SHORT_HOLD_SECONDS
            return first_took if is_step else max(self._time_open(id), _SHORT_HOLD_SECONDS)
        if self._begins[id] < self._batch_end and (not is_in_order or (is_step and self._begins[id] >= self._batch_start)):
            return None
        if is_in_order and self._may_end_deadline(missed[0], id):
            return max(first_took, self._ages_ms[missed[0]] / 1000 + _SHORT_HOLD_SECONDS)
        return first_took if is_in_order else min(first_took, _SHORT_HOLD_SECONDS)

    def release(self, id: str, *, has_recovered: bool) -> None:
        """Ends the hold of an operation, and marks the batch of those that overlap it. Nothing is skipped, so outcomes keep their order."""
        self._released.add(id)
        start = 0 if has_recovered else self._begins[id]  # what a failure has caused will not happen
        self._batch_start = min(self._batch_start, start) if start < self._batch_end else start
        end = self._closings.get(id, len(self._times_ms))
        if end > self._batch_end:
            for other, begin in self._begins.items():  # in the order of their places
                if begin < end:
                    end = max(end, self._closings.get(other, 0))
            self._batch_end = end

    def _first_took(self, step: str, is_stored: bool) -> float:
        return self._time_open(step) if is_stored or step in self._closings else _SHORT_HOLD_SECONDS

    def _time_open(self, id: str) -> float:
        if id not in self._closings:
            return _UNTIL_TIMEOUT
        return (self._times_ms[self._closings[id]] - self._times_ms[self._start_of(id)]) / 1000

    def _may_end_deadline(self, place: int, head: str) -> bool:
        """Returns whether a beginning has come next after that of the head, but not at once, as after a timer around several steps."""
        is_next = place == self._start_of(head) + 1 and self._ages_ms[place] != self._ages_ms[place - 1]
        return is_next and place in self._begins.values()


def _on_one_clock(ages_ms: Iterable[int]) -> list[int]:
    """Joins the times of all runs. An age below the one before it belongs to the next run."""
    times = []
    run_start = last_age = 0
    for age in ages_ms:
        if age < last_age:
            run_start += last_age
        times.append(run_start + age)
        last_age = age
    return times

"""The waits of a fake job, in virtual time."""

from __future__ import annotations

import itertools
import math
from collections.abc import Callable
from dataclasses import dataclass


@dataclass
class FakeWait:
    due: float | None
    provided: Callable[[], object]
    """Returns what it waits for, if the test has given that."""
    advice: str
    ended: int = 0
    """Orders the waits that have ended. It is 0 until then."""
    has_timed_out: bool = False
    has_parked: bool = False
    is_refused: bool = False

    def endless(self) -> AssertionError:
        return AssertionError(f"the job would wait for ever for {self.advice}")


class FakeClock:
    def __init__(self) -> None:
        self.now = 0.0
        self.waits: dict[str, FakeWait] = {}
        self.is_patient = False
        """A wait for what the test has not given stays open, also if it has a time-out."""
        self._places = itertools.count(1)
        self._given: dict[int, int] = {}

    def give(self, thing: object) -> None:
        """Notes the order of signals and answers."""
        self._given[id(thing)] = next(self._places)

    def poll(self, name: str, timeout_ms: int | None, provided: Callable[[], object] = lambda: None, advice: str = "") -> int:
        """Returns a number that orders the ends of waits, or 0 while this one is pending."""
        due = None if timeout_ms is None else self.now + timeout_ms / 1000
        wait = self.waits.setdefault(name, FakeWait(due, provided, advice))
        wait.provided = provided
        if wait.due is None or due is None:
            wait.due = due
        if wait.is_refused:
            wait.is_refused = False
            raise wait.endless()
        return wait.ended

    def poll_pause(self, name: str, due: float) -> int:
        """Polls a wait that ends at a given time. With another time, its name stands for a new wait."""
        if name not in self.waits or self.waits[name].due != due:
            self.waits[name] = FakeWait(due, lambda: None, "")
        return self.waits[name].ended

    def first(self, names: list[str]) -> str | None:
        """Returns the wait that would end first."""
        given = {name: self._given.get(id(thing), math.inf) for name in names if (thing := self.waits[name].provided()) is not None}
        times = given or {name: due for name in names if (due := self.waits[name].due) is not None and self._passes(name)}
        return min(times, key=times.__getitem__, default=None)

    def _passes(self, name: str) -> bool:
        return not (self.is_patient and self.waits[name].advice)  # only a sleep or a pause has no advice

    def pass_timeout(self) -> bool:
        """Ends the pending wait with the earliest time-out, and returns false if none has one."""
        pending = [wait for wait in self.waits.values() if wait.due is not None and not wait.ended]
        if pending:
            self.end(min(pending, key=lambda wait: wait.due or 0))
        return bool(pending)

    def end(self, wait: FakeWait) -> None:
        if wait.due is not None and wait.provided() is None:
            self.now = max(self.now, wait.due)
            wait.has_timed_out = True
        wait.ended = next(self._places)

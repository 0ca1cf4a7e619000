"""The events of a job's earlier runs, and which of them have happened again. docs/internals/job-runs.md has the terms."""

from __future__ import annotations

import bisect
import math
import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import Literal

from ._operations import stored_name
from ._run_holds import RunHolds

EventKind = Literal["begin", "end", "fail", "cancel", "keep", "skip"]


@dataclass(frozen=True, slots=True)
class RunEvent:
    kind: EventKind
    use: str
    age_ms: int
    outer: str | None = None
    loose: bool = False
    counts: str = ""
    error: str = ""


class RunPast:
    def __init__(self, steps: Iterable[str] = (), events: Sequence[RunEvent] = ()) -> None:
        self.steps = {name: place for place, name in enumerate(steps)}
        """The stored names, with their places in the ledger."""
        self.gained: list[str] = []
        """The names that this run has stored, until its order has taken them."""
        self._events = events
        self._begins: dict[str, int] = {}
        self._overtaken: dict[str, range] = {}  # from the first event that has overtaken an operation to its second beginning
        self._closings: dict[str, int] = {}
        self._keeps: dict[str, int] = {}
        self._inner: dict[str, list[str]] = {}
        self._taken: set[str] = set()  # the ids that are void, or that this run has used
        self._awaited: list[int] = []
        self._holds = RunHolds((event.age_ms for event in events), self._begins, self._closings, self._start_of)
        if events:
            self._read()

    def gain(self, names: Iterable[str]) -> None:
        for name in names:
            self.steps.setdefault(name, len(self.steps))
            self.gained.append(name)

    def place_of_step(self, stored: str) -> int | None:
        return self.steps.get(stored, self.steps.get(stored_name(stored, "failed")))

    def next_id(self, stored: str) -> str:
        id = f"1 {stored}"
        while id in self._taken:
            id = _next_try(id)
        return id

    def beginning(self, id: str) -> RunEvent | None:
        return self._events[self._begins[id]] if id in self._begins else None

    def may_begin_again(self, id: str) -> bool:
        """Returns whether an operation has a noted beginning, but neither a closing nor a second beginning."""
        return id in self._begins and id not in self._closings and id not in self._overtaken

    def closing(self, id: str) -> RunEvent | None:
        return self._events[self._closings[id]] if id in self._closings else None

    def place_of_closing(self, id: str) -> int | None:
        return self._closings.get(id)

    def closed_as(self, id: str, kind: EventKind) -> RunEvent | None:
        closing = self.closing(id)
        return closing if closing and closing.kind == kind else None

    def keep(self, id: str) -> RunEvent | None:
        return self._events[self._keeps[id]] if id in self._keeps else None

    def has_operations_inside(self, id: str) -> bool:
        return any(inner in self._begins for inner in self._inner.get(id, ()))

    def cancelled_inside(self, steps: Iterable[str]) -> list[str]:
        """Also returns ids that are void."""
        inside = self._inside(steps)
        return [event.use for event in self._events if event.kind == "cancel" and event.use in inside]

    def awaits_events(self) -> bool:
        return bool(self._awaited)

    def unused_step(self) -> str | None:
        """Returns a stored step that this run has not used, unless a failure explains another path."""
        if any(event.kind in ("fail", "skip") for event in self._events):
            return None
        names = (event.use.partition(" ")[2] for place in self._awaited if (event := self._events[place]).kind == "begin")
        return next((name for name in names if name in self.steps), None)

    def missed_by(self, id: str) -> Iterator[RunEvent]:
        """Yields the events in the span of an open operation that have not happened again."""
        return (self._events[place] for place in self._missed_places(id))

    def hold_of(self, id: str, open_ids: Iterable[str], *, is_step: bool, is_limited: Callable[[], bool]) -> float | None:
        """Returns how long an operation that misses events is held from its beginning, or nothing if its batch is no longer held."""
        if self.closed_as(id, "cancel"):
            return math.inf
        missed, is_stored = list(self._missed_places(id)), self._is_stored(id)
        is_late = any(self._is_late_beginning(place) for place in missed)
        return self._holds.seconds_of(
            id,
            missed,
            open_ids,
            misses_late_beginning=is_late,
            is_step=is_step,
            is_stored=is_stored,
            is_limited=is_step and is_limited(),
        )

    def release(self, id: str) -> None:
        """Ends the hold of an operation, which then misses nothing."""
        self._holds.release(id, has_recovered=False)

    def _is_late_beginning(self, place: int) -> bool:
        event = self._events[place]
        return event.kind == "begin" and not event.counts and self._holds.follows_quiet(place)

    def _start_of(self, id: str) -> int:
        """Returns the place from which an operation counts as open: its second beginning, once only overtaking events lie before that."""
        first, overtaken = self._begins[id], self._overtaken.get(id)
        if overtaken is None or bisect.bisect_right(self._awaited, first) < bisect.bisect_left(self._awaited, overtaken.start):
            return first
        return overtaken.stop

    def _missed_places(self, id: str) -> Iterator[int]:
        if id in self._begins and not self._holds.is_released(id):
            first = bisect.bisect_right(self._awaited, self._start_of(id))
            last = bisect.bisect_left(self._awaited, self._closings.get(id, len(self._events)))
            inside = self._inside([id]) if first < last else ()
            for index in range(first, last):
                if self._events[place := self._awaited[index]].use not in inside:
                    yield place
        if self.closed_as(id, "cancel"):
            yield self._closings[id]

    def events_after_closing(self, id: str) -> list[RunEvent]:
        """Leaves out the events of void and skipped ids."""
        places = (*self._begins.values(), *self._closings.values(), *self._keeps.values())
        return [self._events[place] for place in sorted(places) if place > self._closings[id]]

    def only_listens(self, event: RunEvent) -> bool:
        """Returns whether an event begins or ends a question or a wait for a signal, by which a job does not act."""
        name = event.use.partition(" ")[2]
        if event.kind not in ("begin", "end") or not name.startswith(("ask ", "signal ")):
            return False
        # A step may have a name like theirs. But the name of a question holds its answer, and the same with an id holds the question.
        return not self._is_stored(event.use) or any(re.fullmatch(re.escape(name) + " ↻[0-9a-f]{32}", step) for step in self.steps)

    def begin(self, id: str) -> None:
        self._taken.add(id)
        self._stop_awaiting(self._begins.get(id))

    def close(self, id: str, *, has_ended: bool = False) -> None:
        tries = [id]
        if has_ended and self.closed_as(id, "fail"):
            self._holds.release(id, has_recovered=True)
            while (later := _next_try(tries[-1])) in self._begins:
                tries.append(later)
        for each in (*tries, *self._inside(tries)):
            self._stop_awaiting(self._begins.get(each))
            self._stop_awaiting(self._closings.get(each))

    def was_retried(self, id: str) -> bool:
        return self.closed_as(id, "fail") is not None and id not in self._keeps and _next_try(id) in self._begins

    def unclosed_retry_of(self, id: str) -> str | None:
        """Returns the last try after a failed one, if its run was cut off before it closed."""
        last = id
        while self.was_retried(last):
            last = _next_try(last)
        return None if last == id or last in self._closings else last

    def void_inside(self, id: str) -> None:
        for inner in self._inside([id]):
            self._taken.add(inner)
            self.forget(inner)

    def forget(self, id: str) -> None:
        self._overtaken.pop(id, None)
        for places in (self._begins, self._closings, self._keeps):
            self._stop_awaiting(places.pop(id, None))

    def _read(self) -> None:
        by_kind = {"begin": self._begins, "keep": self._keeps, **dict.fromkeys(("end", "fail", "cancel"), self._closings)}
        for place, event in enumerate(self._events):
            if event.kind == "skip":
                self.forget(event.use)
            elif event.kind == "begin" and self.may_begin_again(event.use):
                self._overtaken[event.use] = range(self._begins.get(event.counts, place), place)
            elif event.kind in by_kind:
                by_kind[event.kind].setdefault(event.use, place)
        for id, place in self._begins.items():
            if outer := self._events[place].outer:
                self._inner.setdefault(outer, []).append(id)
        self._taken = self._void_ids()
        for id in self._taken:
            self.forget(id)
        loose = {id for id, place in self._begins.items() if self._events[place].loose}
        self._awaited = sorted(place for id, place in (*self._begins.items(), *self._closings.items()) if id not in loose)

    def _void_ids(self) -> set[str]:
        retried = {id for id in self._closings if self.was_retried(id) and self._is_stored(id)}
        return retried | self._inside(id for id in self._inner if self._is_stored(id) or self.closed_as(id, "cancel") or id in self._keeps)

    def _is_stored(self, id: str) -> bool:
        return self.place_of_step(id.partition(" ")[2]) is not None

    def _inside(self, steps: Iterable[str]) -> set[str]:
        found: set[str] = set()
        left = list(steps)
        while left:
            inner = [id for id in self._inner.get(left.pop(), ()) if id not in found]
            found.update(inner)
            left += inner
        return found

    def _stop_awaiting(self, place: int | None) -> None:
        if place is not None:
            del self._awaited[bisect.bisect_left(self._awaited, place) : bisect.bisect_right(self._awaited, place)]


def _next_try(id: str) -> str:
    number, _, stored = id.partition(" ")
    return f"{int(number) + 1} {stored}"

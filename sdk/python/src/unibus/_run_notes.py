"""Reads the events that a job's earlier runs have noted. docs/internals/job-runs.md has the terms."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from typing import Literal

from ._errors import RetryAfterError
from ._step_tries import FailedTry
from ._stored_errors import freeze

Mark = Literal["retry", "probe", "pace"]
EventKind = Literal["begin", "end", "fail", "cancel", "keep", "skip", Mark]

ACCEPTED = "accepted"
"""The counts of a second beginning by which an accepted new path frees a step."""


@dataclass(frozen=True, slots=True)
class RunEvent:
    kind: EventKind
    use: str
    age_ms: int
    outer: str | None = None
    loose: bool = False
    counts: str = ""
    error: str = ""
    role: Literal["binds", "free"] | None = None
    """Is missing in the beginnings of 0.7.0 and earlier."""
    prompt: bool = False


class RunNotes:
    """The events that still count, by their ids. A *place* is an index of `events`."""

    def __init__(self, events: Iterable[RunEvent], is_stored: Callable[[str], bool]) -> None:
        self.events = list(events)
        self.begins: dict[str, int] = {}
        self.closings: dict[str, int] = {}
        self.marks: set[Mark] = set()
        self.stuck_at: set[str] = set()
        """The new steps at which replays have diverged."""
        self.skipped: set[str] = set()
        self.failed_again: set[str] = set()
        """The steps whose `fail` has got its error from a later run."""
        self.throwers: set[str] = set()
        """The steps whose errors have failed an attempt. No `fail` is noted for that."""
        self.binds_from = 0
        """No beginning before this place binds, since an old worker may have left its path."""
        self.final_before = 0
        """The place of the last beginning that a new path has freed. The errors before it stay final."""
        self.tries: dict[str, FailedTry] = {}
        if not self.events:
            return
        for place, event in enumerate(self.events):
            self._read(place, event)
        self.closings = {id: place for id, place in self.closings.items() if id in self.begins}
        self.tries = {id: tried for id, text in self._errors().items() if (tried := FailedTry.read(text))}
        self._drop_overruled_errors(is_stored)

    def _read(self, place: int, event: RunEvent) -> None:
        match event.kind:
            case "begin":
                self._read_beginning(place, event)
            case "end" | "cancel":
                self.closings.setdefault(event.use, place)
            case "fail":
                if self.closings.setdefault(event.use, place) != place:
                    self._add_error(event, event.error)
                    self.failed_again.add(event.use)
            case "keep":
                with contextlib.suppress(ValueError):
                    delay_ms, code, message = [*event.error.split("\n", 2), ""][:3]
                    self._add_error(event, freeze(RetryAfterError(code, message, int(delay_ms) / 1000)))
            case "skip":
                self.begins.pop(event.use, None)
                self.closings.pop(event.use, None)
                self.failed_again.discard(event.use)
                self.throwers.discard(event.use)
                self.skipped.add(event.use)
            case "retry" | "probe":
                self.marks -= {"retry", "probe"}
                self.marks.add(event.kind)
                self.throwers.update(id for id in event.counts.split("\n") if id in self.begins)
            case "pace":
                self.marks.add("pace")
                self.stuck_at.update(filter(None, [event.counts]))

    def _read_beginning(self, place: int, event: RunEvent) -> None:
        if event.role is None:
            self.binds_from = place + 1
        if (first := self.begins.setdefault(event.use, place)) == place:
            self.marks.clear()
            if event.role == "binds":
                self.stuck_at.clear()
        elif event.role == "free":
            self.events[first] = replace(self.events[first], role="free")
            if event.counts == ACCEPTED:
                self.final_before = max(self.final_before, first)

    def _add_error(self, event: RunEvent, error: str) -> None:
        """Completes a `fail` that has no error, as those of 0.7.0."""
        place = self.closings.get(event.use)
        if error and place is not None and (failure := self.events[place]).kind == "fail" and not failure.error:
            self.events[place] = replace(failure, counts=event.counts, error=error)

    def _errors(self) -> dict[str, str]:
        return {id: event.error for id, place in self.closings.items() if (event := self.events[place]).kind == "fail" and event.error}

    def _drop_overruled_errors(self, is_stored: Callable[[str], bool]) -> None:
        """Lets the value of a step win over its last error. An old worker has then run that step again, and has taken another path."""
        failed = [id for id in self._errors() if id not in self.tries]
        overruled = {name_in(id) for id in failed if is_stored(id) and next_try(id) not in self.begins}
        for id in failed:
            if name_in(id) in overruled:
                self.events[self.closings[id]] = replace(self.events[self.closings[id]], error="")
                self.binds_from = len(self.events)


def name_in(id: str) -> str:
    return id.partition(" ")[2]


def next_try(id: str) -> str:
    number, _, stored = id.partition(" ")
    return f"{int(number) + 1} {stored}"

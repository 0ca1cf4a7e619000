"""The open uses of a run by their states, so that no rule has to go through all of them."""

from __future__ import annotations

import heapq
from collections.abc import Callable, Iterator

from ._run_past import RunPast
from ._uses import Ended, StepUse, stored_name

Uses = dict[str, StepUse]
"""Uses by their stored names, in the order in which they were added."""

_Heap = list[tuple[int, int, StepUse]]


class OpenUses:
    """A use goes from a table of new ones, or from `due`, to `started` or `looking`. Then it has its outcome, or is `pending`."""

    def __init__(self, past: RunPast) -> None:
        self.all: Uses = {}
        self.due: Uses = {}
        """They only repeat the past, or the host has called them ready."""
        self.new_steps: Uses = {}
        self.new_questions: Uses = {}
        self.new_looks: Uses = {}
        """The other new waits, and the new spawns."""
        self.started: Uses = {}
        self.looking: Uses = {}
        self.pending: Uses = {}
        self._past = past
        self._by_failure: Uses = {}
        self._waits_inside: dict[StepUse, int] = {}
        self._by_closing: _Heap = []
        self._by_ledger: _Heap = []
        self._by_time: _Heap = []

    def __contains__(self, use: StepUse) -> bool:
        return self.all.get(use.stored) is use

    def __iter__(self) -> Iterator[StepUse]:
        return iter(list(self.all.values()))

    def add(self, use: StepUse) -> None:
        if use.kind == "step":
            self._by_failure[stored_name(use.stored, "failed")] = use
            _push(self._by_ledger, self._past.place_of_step(use.stored), use)
        self.all[use.stored] = use
        self._count_inside(use, 1)
        _push(self._by_closing, self._past.place_of_closing(use.id), use)
        self.line_up(use)

    def line_up(self, use: StepUse) -> None:
        """Has a use wait for its start, unless it has a noted cancel."""
        if self._past.closed_as(use.id, "cancel"):
            return
        if self._past.closing(use.id) or self.is_stored(use) or self._past.has_uses_inside(use.id):
            self.due[use.stored] = use
        else:
            {"step": self.new_steps, "question": self.new_questions}.get(use.kind, self.new_looks)[use.stored] = use

    def move(self, use: StepUse, target: Uses | None) -> None:
        for table in (self.due, self.new_steps, self.new_questions, self.new_looks, self.started, self.looking, self.pending):
            table.pop(use.stored, None)
        if target is not None:
            target[use.stored] = use

    def settle(self, use: StepUse, outcome: Ended[object] | BaseException) -> None:
        use.outcome = outcome
        self.move(use, None)
        _push(self._by_time, outcome.time_ms if use.is_wait and isinstance(outcome, Ended) else 0, use)

    def remove(self, use: StepUse) -> None:
        del self.all[use.stored]
        self.move(use, None)
        self._count_inside(use, -1)
        if use.kind == "step":
            del self._by_failure[stored_name(use.stored, "failed")]

    def count_rivals(self, use: StepUse) -> int:
        return len(self.all) - sum(each in self for each in (use, *use.outer))

    def only_rival(self, use: StepUse) -> StepUse | None:
        return next(each for each in self if each is not use and each not in use.outer) if self.count_rivals(use) == 1 else None

    def inside(self, step: StepUse) -> list[StepUse]:
        return [use for use in self.all.values() if step in use.outer]

    def is_stored(self, use: StepUse) -> bool:
        return use.kind == "step" and self._past.place_of_step(use.stored) is not None

    def has_wait_inside(self, step: StepUse) -> bool:
        return step in self._waits_inside

    def is_busy(self) -> bool:
        return bool(self.looking) or any(not (step in self._waits_inside or self.inside(step)) for step in reversed(self.started.values()))

    def head(self) -> StepUse | None:
        first = self._first(self._by_closing, lambda use: self._past.closing(use.id))
        if first or not self._past.awaits_events():
            return first
        return next((use for use in self.all.values() if not use.is_abandoned and any(self._past.missed_by(use.id))), None)

    def first_stored(self) -> StepUse | None:
        while self._past.gained:
            name = self._past.gained.pop()
            if (use := self.all.get(name) or self._by_failure.get(name)) and use.kind == "step":
                _push(self._by_ledger, self._past.steps[name], use)
                if use.stored in self.new_steps:
                    self.move(use, self.due)
        return self._first(self._by_ledger)

    def first_ended(self) -> StepUse | None:
        return self._first(self._by_time)

    def _first(self, heap: _Heap, counts: Callable[[StepUse], object] = bool) -> StepUse | None:
        while heap:
            if (use := heap[0][2]) in self and not use.is_abandoned and counts(use):
                return use
            heapq.heappop(heap)
        return None

    def _count_inside(self, use: StepUse, change: int) -> None:
        for step in use.outer if use.kind != "step" else ():
            if count := self._waits_inside.pop(step, 0) + change:
                self._waits_inside[step] = count


def _push(heap: _Heap, key: int | None, use: StepUse) -> None:
    if key is not None:
        heapq.heappush(heap, (key, use.number, use))

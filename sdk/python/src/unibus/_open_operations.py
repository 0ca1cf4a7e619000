"""The open operations of a run by their states, so that no rule has to go through all of them."""

from __future__ import annotations

import heapq
from collections.abc import Callable, Iterator

from ._operations import Ended, RunOperation, stored_name
from ._run_past import RunPast

Operations = dict[str, RunOperation]
"""Operations by their stored names, in the order in which they were added."""

_Heap = list[tuple[int, int, RunOperation]]


class OpenOperations:
    """An operation goes from a table of new ones, or from `due`, to `started` or `polling`. Then it has its outcome, or is `pending`."""

    def __init__(self, past: RunPast) -> None:
        self.all: Operations = {}
        self.due: Operations = {}
        """They only repeat the past, or the host has called them ready."""
        self.new_steps: Operations = {}
        self.new_questions: Operations = {}
        self.new_polls: Operations = {}
        """The other new waits, and the new spawns."""
        self.started: Operations = {}
        self.polling: Operations = {}
        self.pending: Operations = {}
        self._past = past
        self._by_failure: Operations = {}
        self._waits_inside: dict[RunOperation, int] = {}
        self._by_closing: _Heap = []
        self._by_ledger: _Heap = []
        self._by_time: _Heap = []

    def __contains__(self, operation: RunOperation) -> bool:
        return self.all.get(operation.stored) is operation

    def __iter__(self) -> Iterator[RunOperation]:
        return iter(list(self.all.values()))

    def add(self, operation: RunOperation) -> None:
        if operation.kind == "step":
            self._by_failure[stored_name(operation.stored, "failed")] = operation
            _push(self._by_ledger, self._past.place_of_step(operation.stored), operation)
        self.all[operation.stored] = operation
        self._count_inside(operation, 1)
        _push(self._by_closing, self._past.place_of_closing(operation.id), operation)
        self.line_up(operation)

    def line_up(self, operation: RunOperation) -> None:
        """Has an operation wait for its start, unless it has a noted cancel."""
        if self._past.closed_as(operation.id, "cancel"):
            return
        if self._past.closing(operation.id) or self.is_stored(operation) or self._past.has_operations_inside(operation.id):
            self.due[operation.stored] = operation
        else:
            {"step": self.new_steps, "question": self.new_questions}.get(operation.kind, self.new_polls)[operation.stored] = operation

    def move(self, operation: RunOperation, target: Operations | None) -> None:
        for table in (self.due, self.new_steps, self.new_questions, self.new_polls, self.started, self.polling, self.pending):
            table.pop(operation.stored, None)
        if target is not None:
            target[operation.stored] = operation

    def settle(self, operation: RunOperation, outcome: Ended[object] | BaseException) -> None:
        operation.outcome = outcome
        self.move(operation, None)
        _push(self._by_time, outcome.time_ms if operation.is_wait and isinstance(outcome, Ended) else 0, operation)

    def remove(self, operation: RunOperation) -> None:
        del self.all[operation.stored]
        self.move(operation, None)
        self._count_inside(operation, -1)
        if operation.kind == "step":
            del self._by_failure[stored_name(operation.stored, "failed")]

    def count_rivals(self, operation: RunOperation) -> int:
        return len(self.all) - sum(each in self for each in (operation, *operation.outer))

    def only_rival(self, operation: RunOperation) -> RunOperation | None:
        return (
            next(each for each in self if each is not operation and each not in operation.outer)
            if self.count_rivals(operation) == 1
            else None
        )

    def inside(self, step: RunOperation) -> list[RunOperation]:
        return [operation for operation in self.all.values() if step in operation.outer]

    def is_stored(self, operation: RunOperation) -> bool:
        return operation.kind == "step" and self._past.place_of_step(operation.stored) is not None

    def has_wait_inside(self, step: RunOperation) -> bool:
        return step in self._waits_inside

    def is_busy(self) -> bool:
        return bool(self.polling) or any(not (step in self._waits_inside or self.inside(step)) for step in reversed(self.started.values()))

    def head(self) -> RunOperation | None:
        first = self._first(self._by_closing, lambda operation: self._past.closing(operation.id))
        if first or not self._past.awaits_events():
            return first
        return next(
            (operation for operation in self.all.values() if not operation.is_abandoned and any(self._past.missed_by(operation.id))), None
        )

    def first_stored(self) -> RunOperation | None:
        while self._past.gained:
            name = self._past.gained.pop()
            if (operation := self.all.get(name) or self._by_failure.get(name)) and operation.kind == "step":
                _push(self._by_ledger, self._past.steps[name], operation)
                if operation.stored in self.new_steps:
                    self.move(operation, self.due)
        return self._first(self._by_ledger)

    def first_ended(self) -> RunOperation | None:
        return self._first(self._by_time)

    def _first(self, heap: _Heap, counts: Callable[[RunOperation], object] = bool) -> RunOperation | None:
        while heap:
            if (operation := heap[0][2]) in self and not operation.is_abandoned and counts(operation):
                return operation
            heapq.heappop(heap)
        return None

    def _count_inside(self, operation: RunOperation, change: int) -> None:
        for step in operation.outer if operation.kind != "step" else ():
            if count := self._waits_inside.pop(step, 0) + change:
                self._waits_inside[step] = count


def _push(heap: _Heap, key: int | None, operation: RunOperation) -> None:
    if key is not None:
        heapq.heappush(heap, (key, operation.number, operation))

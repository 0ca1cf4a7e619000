"""Ends the open operations of a run without holds, since its job has parked, it has failed, or its handler has ended."""

from __future__ import annotations

from collections.abc import Callable

from ._errors import JobSleep
from ._open_operations import OpenOperations
from ._operations import RunOperation
from ._run_events import RunEvents
from ._run_past import RunPast


class RunEnding:
    def __init__(self, past: RunPast, events: RunEvents, operations: OpenOperations, start: Callable[[RunOperation], None]) -> None:
        self.has_dropped_wait = False
        """A race that has outlived the handler takes such a wait for its winner."""
        self.has_failed = False
        """The handler has ended with an error, so another attempt may follow."""
        self._past = past
        self._events = events
        self._operations = operations
        self._start = start

    def put_to_sleep(self) -> None:
        for operation in self._operations:
            operation.is_sealed |= self._operations.has_wait_inside(operation)
            if not (operation.task and operation.is_sealed):  # the JobSleep of its wait first passes through its work
                operation.hand_over(JobSleep())

    def drain(self, fatal: Exception | None, *, has_handler: bool) -> None:
        """Lets steps finish. Stored ones keep the ledger's order, since a race inside a step can still act."""
        stored = self._operations.first_stored()
        for operation in self._operations:
            if not operation.is_wait and (operation.task or operation.outcome is not None):
                if stored in (None, operation):
                    operation.hand_over()
            elif fatal is not None and has_handler:
                operation.hand_over(fatal)
            elif fatal is not None or operation.is_wait or self._must_not_start(operation):
                self.has_dropped_wait |= fatal is None and not operation.handed.done()
                _drop(operation)
            else:
                self._start(operation)

    def drop_all(self, *, is_asleep: bool) -> None:
        for operation in self._operations:
            operation.is_sealed = True
            if is_asleep:
                operation.hand_over(JobSleep())
            operation.handed.cancel()
            if operation.task:
                operation.task.cancel()

    def _must_not_start(self, operation: RunOperation) -> bool:
        if self.has_failed and operation.binds and not self._past.closing(operation.id) and self._events.follows_lost_failure(operation):
            return True
        is_gated = operation.table is self._operations.gated and bool(self._past.binding)
        return is_gated or operation.table is self._operations.pending or self._past.closed_as(operation.id, "cancel") is not None


def _drop(operation: RunOperation) -> None:
    """Cancels the caller of an operation. The steps around it must not take that for an outcome."""
    if operation.handed.cancel():
        for step in operation.outer:
            step.has_lost_wait = True

"""Notes the events of the present run, and knows when they must be saved."""

from __future__ import annotations

import math

from ._operations import RunOperation
from ._run_holds import LATE_SECONDS
from ._run_host import RunHost
from ._run_past import EventKind, RunEvent


class RunEvents:
    def __init__(self, host: RunHost, start: float) -> None:
        self.has_decided = False
        """The run must save before it starts a new step or spawn."""
        self.replayed_timeout: str | None = None
        """The name of the first step whose native time-out this run has repeated."""
        self._start = self.last_time = start
        self.last_kind: EventKind | None = None
        self._last_operation: RunOperation | None = None
        self._host = host
        self._past = host.past
        self._unsent: list[RunEvent] = []
        self._timed_out: dict[str, RunOperation] = {}
        self._cancelled: dict[str, RunOperation] = {}  # since the last event of another kind
        self._unanswered: list[RunOperation] = []  # begun since the handler last got the outcome of its latest operation
        self._first_new: str | None = None  # the id of the first operation that the past lacks
        self._noted_age_ms = 0
        self._repeated_outcome = ("", -math.inf)  # its id and time, until a noted event has followed it
        self._has_repeated_timer = False  # a late beginning was repeated since the last noted event, so the next noted one stays late
        self._has_stopped = False
        self._stopped_at = math.inf

    def is_noting(self) -> bool:
        if self._host.is_stopping():
            self.stop()
        return not self._has_stopped

    def stop(self) -> None:
        self._has_stopped = True
        self._stopped_at = min(self._stopped_at, self._host.clock.now())
        while self._unsent and self._unsent[-1].kind in ("fail", "cancel"):
            self._timed_out.pop(self._unsent.pop().use, None)

    def begin(self, operation: RunOperation, only_rival: RunOperation | None = None) -> None:
        overdue = only_rival if only_rival and self._is_overdue(only_rival) else None
        if overdue:
            self._timed_out = {overdue.id: overdue}
            if self._past.beginning(overdue.id) and self._past.beginning(operation.id):
                self.replayed_timeout = self.replayed_timeout or overdue.stored
        self._unanswered.append(operation)
        outer = operation.outer[-1].id if operation.outer else None
        is_loose = operation.is_loose and not (overdue and overdue.is_loose)
        if self.is_noting() and not self._past.beginning(operation.id):
            prompter, repeated_at = self._repeated_outcome
            counts = prompter if not self._has_repeated_timer and self._host.clock.now() - repeated_at < LATE_SECONDS else ""
            self._note("begin", operation.id, outer=outer, loose=is_loose, counts=counts)
            self.has_decided |= overdue is not None
            self._first_new = self._first_new or operation.id
        elif self._first_new and self.is_noting() and self._past.may_begin_again(operation.id):
            self._unsent.append(RunEvent("begin", operation.id, self._noted_age_ms, outer, is_loose, counts=self._first_new))
        if self._past.beginning(operation.id) and self.last_kind and self._is_late():
            self._has_repeated_timer = True
        self._past.begin(operation.id)
        self._happen("begin", operation)

    def close(self, kind: EventKind, operation: RunOperation, *, has_rival: bool = False, counts: str = "") -> None:
        if self.is_noting() and not self._past.closing(operation.id):
            self._note(kind, operation.id, counts=counts)
            self.has_decided |= kind == "cancel" or (has_rival and (kind == "fail" or operation.is_wait))
        elif kind != "cancel":
            self._repeated_outcome = operation.id, self._host.clock.now()
        if kind == "end" and self.is_noting() and (retry := self._past.unclosed_retry_of(operation.id)):
            self._note("end", retry)  # later replays know a stored step by its last try
        if kind == "cancel" and operation.kind == "step" and self._past.closed_as(operation.id, "cancel") and self._is_late():
            self.replayed_timeout = self.replayed_timeout or operation.stored
        if kind != "cancel" and not self._has_stopped and self._unanswered[-1:] == [operation]:
            self._unanswered.clear()
        self._past.close(operation.id, has_ended=kind == "end")
        self._happen(kind, operation)

    def keep(self, step: RunOperation, counts: str, error: str) -> None:
        if self.is_noting():
            self._note("keep", step.id, counts=counts, error=error)
            self.has_decided = True

    def skip(self, id: str) -> None:
        self._note("skip", id)
        self._past.forget(id)

    def timed_out_ids(self) -> list[str]:
        """Returns the operations that the last native time-out has hit, if their events would hold them in a replay."""
        left = self._unanswered
        is_step_late = left and left[-1].kind == "step" and self._stopped_at - left[-1].begun_at >= LATE_SECONDS
        if is_step_late and not any(operation.id in self._timed_out for operation in left):
            return []  # the handler has acted on that time-out, and a later step is late now
        return list(dict.fromkeys([*self._timed_out, *self._past.cancelled_inside(self._timed_out)]))

    def send(self) -> None:
        if self._host.is_stopping():
            self.stop()
        if self._unsent:
            events, self._unsent = self._unsent, []
            self._host.note(events)

    async def save(self, withdraw: list[str]) -> None:
        self.has_decided = False
        self.send()
        await self._host.save(withdraw)

    def _is_overdue(self, operation: RunOperation) -> bool:
        """Returns whether a native time-out that cancels nothing may have hit a lone step."""
        has_just_begun = operation.kind == "step" and (self.last_kind, self._last_operation) == ("begin", operation)
        return has_just_begun and self._is_late()

    def _is_late(self) -> bool:
        return self._host.clock.now() - self.last_time >= LATE_SECONDS

    def _happen(self, kind: EventKind, operation: RunOperation) -> None:
        if kind != "cancel":
            self._cancelled = {}
        elif not self._has_stopped:
            self._cancelled[operation.id] = operation
            if operation.kind == "step":
                self._timed_out = self._cancelled
        self.last_kind, self._last_operation, self.last_time = kind, operation, self._host.clock.now()

    def _note(self, kind: EventKind, id: str, *, outer: str | None = None, loose: bool = False, counts: str = "", error: str = "") -> None:
        self._noted_age_ms = int((self._host.clock.now() - self._start) * 1000)
        self._repeated_outcome, self._has_repeated_timer = ("", -math.inf), False
        self._unsent.append(RunEvent(kind, id, self._noted_age_ms, outer, loose, counts, error))

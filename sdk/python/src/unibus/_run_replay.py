"""Keeps a replay on the path of its past: rules 6 to 12 of docs/internals/job-runs.md."""

from __future__ import annotations

import logging
import math
from typing import Protocol

from ._open_operations import OpenOperations
from ._operations import RunOperation, stored_name
from ._run_events import RunEvents
from ._run_host import RunHost
from ._run_notes import RunEvent, name_in
from ._run_pace import RunPace
from ._side_tasks import waits_at_semaphore

_log = logging.getLogger("unibus")

_MARGIN_SECONDS = 5.0
_WORK_SECONDS = 3600.0  # for which new operations wait beside a step whose length no earlier run shows
_SEMAPHORE_SECONDS = 0.5  # between checks during a hold, since a task that reaches a semaphore causes no event
_LOOSE_SECONDS = 0.25  # for a thread to begin its next step in a probe
_GATED_SECONDS = 1.0  # after which a timer around a step that cannot start may have fired
_PATH_CURE = "choose the path inside a step, mark an added step as independent, or keep a removed step as an empty one"
_TIMER_CURE = "use the timeout of the step or wait itself"
_HELD_BY_PENDING_HEAD = (
    "in %s, the outcome of %r waits for %r, which is open again although the job has acted on it: "
    "answer that question again, or cancel the job"
)


class ReplayedOrder(Protocol):
    def change(self, *, pause: bool = False) -> None: ...

    def diverge(self, reason: str, *, is_stuck: bool, gated: str = "") -> None: ...


class RunReplay:
    """Its methods apply single rules, which `RunOrder` puts into their order."""

    def __init__(self, order: ReplayedOrder, host: RunHost, events: RunEvents, operations: OpenOperations, pace: RunPace) -> None:
        self.is_holding = False
        """The order has last ended with a hold, or with operations that wait until nothing binds."""
        self.has_paused = False
        """The handler has had a further pause since the last change."""
        self.reopened: list[str] = []
        """The stored names of the steps that work again in this attempt."""
        self.has_cut_probe_short = False
        self._order = order
        self._past = host.past
        self._clock = host.clock
        self._events = events
        self._operations = operations
        self._pace = pace
        self._overdue: set[int] = set()  # the places of the events for which a hold has waited in vain
        self._has_hurried = False  # a hold has ended although a timer might still have brought its event
        self._follows_independent = False  # no binding step has begun again since an independent one began
        self._reached = -1  # the furthest noted beginning that the handler's thread has repeated
        self._waited_at = -1  # how far it had come at its last wait, which need not be noted itself
        self._has_warned = False
        self._is_accepted = any((begin := self._past.beginning(id)) and begin.role == "free" for id in self._past.stuck_at)

    def check_beginning(self, operation: RunOperation) -> None:
        if operation.is_independent:
            self._follows_independent = True
            self._is_accepted |= operation.id in self._past.stuck_at
        elif operation.id in self._past.binding:
            self._follows_independent = False
        if operation.is_loose:
            return
        self._reached = max(self._reached, self._past.place_of_beginning(operation.id))
        if operation.is_wait and operation.kind != "pause":
            self._waited_at = self._reached
        if (during := self._past.step_during(operation.id)) and self._is_later_use(operation, during):
            earlier = f"another thread has used that name during {name_in(during)!r}"
            self._diverge(f"begun {operation.name!r} on the handler's thread, but {earlier}: give each use its own name")
        elif not self._events.is_reacting and (gated := self._long_gated_beside(operation)):
            self._diverge_at(gated)  # as after a time-out that cancels nothing
        elif self._holds_outcome() and not self._past.beginning(operation.id):
            self._check_unprompted(f"begun {operation.stored!r}")

    def check_cancel(self, operation: RunOperation) -> None:
        """Takes a cancel that the handler has chosen."""
        if operation.is_loose or any(step.is_sealed or step.is_storing for step in operation.outer):
            return
        if self._past.closed_as(operation.id, "end") or self._past.failure(operation.id):
            self._diverge(f"cancelled {operation.stored!r}, whose outcome an earlier run got: {_TIMER_CURE}")
        elif operation.table is self._operations.gated and self._past.binding and not self._events.is_reacting:
            self._diverge_at(operation)  # its time has passed while it could not start
        elif self._holds_outcome() and not self._past.closing(operation.id):
            self._check_unprompted(f"cancelled {operation.stored!r}")

    def check_return(self) -> None:
        if not self._past.binding:
            return
        if gated := next((each for each in self._operations.gated.values() if not each.is_wait), None):
            self._diverge_at(gated)
        elif not self._is_exact():
            self._diverge_from_binding("ended")

    def check_rethrow(self, step: RunOperation) -> None:
        """Takes a replayed error that ends the handler. An earlier run has caught it, if steps that followed it still bind."""
        if self._past.binding:
            self._diverge_from_binding(f"failed with the error of {step.stored!r}")

    def check_end(self) -> None:
        head = self._operations.head() if self.is_holding else None
        if self.is_holding and not (head and self._past.closed_as(head.id, "cancel")):
            self._check_unprompted("ended")

    def loosen(self) -> None:
        """Gives up the steps that the handler has left out, and lets new work start once nothing binds."""
        if self._past.binding and self._is_exact() and (lone := self._operations.lone()) and self._stands_in_its_place(lone):
            self._leave_out(self._past.left_out_before(lone.id))
        if not self._past.binding and self._past.follows_failed_attempt and self._events.is_noting():
            self._reopen()
        if self._operations.gated and not self._past.binding:
            self._operations.admit_gated()

    def head(self) -> RunOperation | None:
        """In a probe, values overtake errors, which shows whether the rest of the past needs those."""
        operations = self._operations
        head = operations.head()
        if not operations.deferred:
            return head
        first = min(operations.deferred.values(), key=self._place_of_closing)
        if head is None:
            if self._may_overtake():
                return None
        elif self._place_of_closing(head) < self._place_of_closing(first):
            return head
        elif head.table is operations.pending:  # a changed question shows only later whether it needs the error
            self.has_cut_probe_short = True
        elif not self._past.is_given_up(head.id):
            return head
        if self._past.first_missed(first.id) is not None:  # the branch that it waits for may yet overtake it
            return first
        operations.stop_deferring(first)
        return operations.head()

    def holds(self, head: RunOperation) -> bool:
        """Returns false if the handler may get the outcome of the head."""
        if (place := self._past.first_missed(head.id)) is None:
            return self._past.is_paced and self._hold_until(head.begun_at + self._past.duration(head.id))
        if cancel := self._past.closed_as(head.id, "cancel"):
            self._await_cancel(head, max(map(self._deadline_of, (cancel, self._past.events[place]))))
        else:
            self._await_event(head, place)
        return True

    def await_work(self, head: RunOperation) -> None:
        """Takes a step whose noted outcome is not stored, so that it works again. It keeps its place only for a while."""
        closing = self._past.closing(head.id)
        if closing and (self._operations.inside(head) or not self._wake_at(self._deadline_of(closing))):
            self.skip([head.id])

    def reopen_race(self, head: RunOperation, label: str) -> bool:
        """Forgets the outcome of a wait that is pending again. Returns false if the job may have acted on it."""
        later = self._past.events_after_closing(head.id)
        if all(map(self._past.only_listens, later)):
            self.skip([head.id, *(event.use for event in later)])
            return True
        held = (each for each in self._operations if each.outcome is not None and not (each.is_abandoned or each in head.outer))
        if not self._has_warned and (rival := next((each for each in held if not self._past.closing(each.id)), None)):
            self._has_warned = True
            _log.warning(_HELD_BY_PENDING_HEAD, label, rival.stored, head.stored)
        return False

    def may_work_lead_on(self) -> bool:
        """Returns whether working steps get more time to bring a binding one. They may wait for a lock around a new operation."""
        operations = self._operations
        if not operations.is_busy():
            return False
        if operations.polling or any(not self._past.beginning(step.id) for step in operations.new_work()):
            return self._wake_at(self._events.last_time + _WORK_SECONDS)
        missing = next(iter(self._past.binding.values()))
        return self._wake_at(self._events.last_time + 2 * missing.age_ms / 1000 + _MARGIN_SECONDS)

    def await_binding(self) -> None:
        """Takes a run in which nothing but new operations could go on."""
        missing = next(iter(self._past.binding.values()))
        if self._hold_until(self._events.last_time + _MARGIN_SECONDS if missing.prompt else self._deadline_of(missing)):
            return
        if self._is_accepted and self._follows_independent and self._is_exact():
            self._leave_out(list(self._past.binding))
            self._order.change()
        else:
            self._diverge_at(next(iter(self._operations.gated.values())))

    def skip(self, ids: list[str]) -> None:
        by_id = {operation.id: operation for operation in self._operations}
        for id in dict.fromkeys(ids):
            was_held_back = self._past.is_unfinished(id)
            self._events.skip(id)
            if operation := by_id.get(id):
                self._events.begin(operation)
                if was_held_back and not (operation.task or operation.outcome is not None):
                    self._operations.line_up(operation)
        self._order.change()

    def _is_later_use(self, operation: RunOperation, during: str) -> bool:
        """Returns false if the handler's thread may only have taken over the work of another, as from a shared list."""
        following = self._past.beginning(self._past.next_id(stored_name(operation.name, operation.use + 1)))
        return self._waited_at >= self._past.place_of_beginning(during) or (following is not None and not following.loose)

    def _holds_outcome(self) -> bool:
        return self.is_holding and bool(self._operations.deferred or self._operations.head())

    def _long_gated_beside(self, operation: RunOperation) -> RunOperation | None:
        gated = next(iter(self._operations.gated.values()), None)
        if gated and self._past.binding and gated.outer[: len(operation.outer)] == operation.outer:
            return gated if self._clock.now() - gated.begun_at > _GATED_SECONDS else None
        return None

    def _stands_in_its_place(self, operation: RunOperation) -> bool:
        """Returns false if an operation may have been noted after steps that follow it in the handler."""
        begin = self._past.beginning(operation.id)
        if begin is None or operation.is_independent or self._past.was_noted_anew(operation.id):
            return False
        return operation.is_wait or begin.role != "free"

    def _leave_out(self, ids: list[str]) -> None:
        if self._past.is_paced:  # or each later replay would have to be paced too
            self._events.free([id for id in ids if id in self._past.binding])
        for id in ids:
            self._past.close(id)

    def _reopen(self) -> None:
        """Lets a new attempt do the work on whose error, cancel or time-out nothing rests."""
        past = self._past
        noted = [each for each in self._operations if each.kind in ("step", "pause") and past.beginning(each.id) and not each.is_abandoned]
        steps = [each for each in noted if past.is_given_up(each.id) and each.task is None and each.outcome is None]
        if steps := [each for each in steps if not past.has_loose_follower(each.id)]:
            self.reopened += (each.stored for each in steps)
            inner = (id for each in steps for id in past.cancelled_inside(each.id))
            self.skip([*past.unrepeated(), *inner, *(each.id for each in steps)])
        elif past.awaits_events() and any(map(self._has_timed_out, noted)) and (unrepeated := past.unrepeated()):
            self.skip(unrepeated)

    def _has_timed_out(self, step: RunOperation) -> bool:
        """Returns whether an earlier run has gone on beside a step, by a timer or without ever getting its outcome."""
        past = self._past
        if (place := past.first_missed(step.id)) is None or past.has_loose_follower(step.id):
            return False
        return not past.closing(step.id) or (past.closed_as(step.id, "end") is not None and _may_follow_timer(past.events[place]))

    def _may_overtake(self) -> bool:
        """Returns whether a probe can go on without its errors. A working step may be waiting for one of them, so that has a bound."""
        operations = self._operations
        if operations.new_steps or operations.first_ended():
            return True
        if not operations.is_busy():
            return bool(self._past.loose) and self._wake_at(self._events.last_time + _LOOSE_SECONDS)
        has_time = self._wake_at(self._events.last_time + _MARGIN_SECONDS)
        self.has_cut_probe_short |= not has_time
        return has_time

    def _place_of_closing(self, operation: RunOperation) -> float:
        place = self._past.place_of_closing(operation.id)
        return math.inf if place is None else place

    def _await_cancel(self, head: RunOperation, deadline: float) -> None:
        if self._hold_until(deadline):
            return
        if self._past.binding and not self._takes_new_path():
            missing = name_in(next(iter(self._past.binding)))
            self._diverge(f"not cancelled {head.stored!r}, as an earlier run did that began {missing!r}: restore that time-out or race")
        else:
            self.skip([head.id])

    def _await_event(self, head: RunOperation, place: int) -> None:
        missed = self._past.events[place]
        is_timed = place not in self._overdue and _may_follow_timer(missed)
        is_in_order = is_timed and all(self._past.was_open_at(each.id, place) for each in self._operations if not each.is_abandoned)
        if is_in_order and not waits_at_semaphore(head.run):
            if self._is_held_too_long(head):
                self._diverge(f"held {head.stored!r} for longer than it first took")
                return
            if self._hold_until(self._deadline_of(missed)):
                return
            self._overdue.add(place)
        elif not self.has_paused:
            self.has_paused = True
            self._pace.soon(pause=True)
            return
        else:
            self._has_hurried |= is_timed
        self._past.released.add(head.id)
        self._order.change()

    def _is_held_too_long(self, head: RunOperation) -> bool:
        """Returns whether a timer around a step may fire that first did not. The handler need not show that at once."""
        begin = self._past.beginning(head.id)
        if self._past.is_paced or head.kind != "step" or not (begin and begin.role):
            return False
        return self._clock.now() > head.begun_at + self._past.duration(head.id) + _MARGIN_SECONDS

    def _deadline_of(self, event: RunEvent) -> float:
        """No timer behind an event can be longer than its run had lasted."""
        return self._events.last_time + event.age_ms / 1000 + _MARGIN_SECONDS

    def _hold_until(self, end: float) -> bool:
        self.is_holding = self._wake_at(min(end, self._clock.now() + _SEMAPHORE_SECONDS))
        return self.is_holding

    def _wake_at(self, end: float) -> bool:
        """Sets an alarm if there is time left."""
        if (left := end - self._clock.now()) > 0:
            self._pace.after(left)
        return left > 0

    def _is_exact(self) -> bool:
        """Returns whether the speed of this replay cannot explain that a binding step is missing."""
        if self._past.is_paced and not self._has_hurried:
            return True
        return not self._past.released and next(iter(self._past.binding.values())).prompt

    def _check_unprompted(self, deed: str) -> None:
        """Takes an event that the past lacks. It may stem from a timer that only the hold has let fire."""
        if not (self._events.is_reacting or self._past.is_paced):
            self._diverge(f"{deed} during a hold")

    def _diverge_at(self, gated: RunOperation) -> None:
        self._diverge_from_binding(f"begun {gated.stored!r}", gated.id if gated.kind == "step" else "")

    def _takes_new_path(self) -> bool:
        """Frees the missing steps if a manager has accepted a new path, and returns whether it has."""
        if not (self._past.may_diverge and self._past.is_paced):
            return False
        self._events.accept_new_path()
        self._order.change()
        return True

    def _diverge_from_binding(self, deed: str, gated: str = "") -> None:
        if self._takes_new_path():
            return
        missing = name_in(next(iter(self._past.binding)))
        reason = f"a replay has {deed} without {missing!r}, which an earlier run began: {_PATH_CURE}"
        self._order.diverge(reason, is_stuck=self._past.is_paced or self._is_exact(), gated=gated)

    def _diverge(self, deed: str) -> None:
        self._order.diverge(f"a replay has {deed}", is_stuck=self._past.is_paced)


def _may_follow_timer(event: RunEvent) -> bool:
    return event.kind == "cancel" or (event.kind == "begin" and not event.prompt)

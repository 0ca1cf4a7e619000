"""The host of a replay that only looks for undos: "Undos" in docs/internals/job-runs.md."""

from __future__ import annotations

import asyncio
import itertools
from collections.abc import Callable
from dataclasses import replace

from ._data import Content
from ._operations import Ended, RunOperation
from ._run_host import Poll, RunHost, WatchAnswer, WatchState
from ._run_notes import RunEvent, name_in
from ._run_past import RunPast
from ._step_undos import StepUndo, is_undo

_MARGIN_SECONDS = 5.0


class UndoSearch:
    """Stores nothing, and keeps each operation pending that had no outcome. It lives on the event loop."""

    def __init__(self, host: RunHost, due: list[str]) -> None:
        events = host.past.events
        before = list(itertools.takewhile(lambda event: not is_undo(event.use), events))
        inner = {event.use for event in before if event.outer}
        outermost = (event for event in before if event.use not in inner and event.kind not in ("retry", "probe"))
        forward = [replace(event, role="free") if event.role else event for event in outermost]
        self.host = host
        self.clock = host.clock
        self.past = RunPast(host.past.steps, forward)
        self.past_of_undos = RunPast(host.past.steps, events[len(before) :])
        self.due = due
        self.met: dict[str, StepUndo | None] = {}
        self.on_end: Callable[[], None] | None = None
        """Is called once, when the search is over."""
        self._ended = {name_in(event.use) for event in forward if event.kind in ("end", "fail")}
        timed = (event.age_ms for event in forward if event.kind == "cancel" or (event.kind == "begin" and not event.prompt))
        self._patience = max(timed, default=0) / 1000 + _MARGIN_SECONDS

    def meet(self, stored: str, undo: StepUndo | None) -> None:
        """Takes a step that is about to begin."""
        if self.on_end and self.past.place_of_step(stored) is not None:
            self.met[stored] = undo
            if all(step in self.met for step in reversed(self.due)):
                self.end()

    def end(self) -> None:
        if on_end := self.on_end:
            self.on_end = None
            self.host.note_hold(False)
            on_end()

    def holds_back(self, step: RunOperation) -> bool:
        return not self.on_end or (self.past.place_of_step(step.stored) is None and not self.past.failure(step.id))

    def is_stopping(self) -> bool:
        return self.host.is_stopping()

    def millis(self) -> int:
        return self.host.millis()

    async def find_step(self, name: str) -> Content | None:
        return await self.host.find_step(name)

    async def store_step(self, name: str, value: Content) -> Content:
        raise RuntimeError(f"a job that is undoing cannot store {name!r}")

    async def poll(self, name: str, poll: Poll) -> Ended[object] | None:
        return await self.host.poll(name, poll) if self.on_end and name in self._ended else None

    async def pause(self, name: str, until_ms: int) -> Ended[object] | None:
        return None

    def note(self, events: list[RunEvent]) -> None:
        pass

    def note_hold(self, is_held: bool) -> None:
        if self.on_end:
            self.host.note_hold(is_held)

    async def save(self, withdraw: list[str]) -> None:
        pass

    async def watch(self, waits: list[RunOperation], state: WatchState) -> WatchAnswer:
        if state == "resuming" or not waits:
            return WatchAnswer()
        if state == "idle":
            await self.clock.sleep(self._patience)
            self.end()
        return await asyncio.Future[WatchAnswer]()  # the end of the undos ends this run

    async def park(self, waits: list[RunOperation]) -> None:
        pass

    async def restart(self) -> None:
        pass

    async def stick(self, reason: str) -> None:
        pass

    async def owe_undo(self, step: str) -> None:
        pass

    async def settle_undo(self, step: str) -> None:
        pass

"""The host of a run without pending waits, as at an older gateway or in a room with history."""

from __future__ import annotations

import asyncio
import contextlib
import re
from collections.abc import Awaitable, Callable

from . import _wire
from ._clock import LOOP_CLOCK
from ._contents import RECORD_BYTES
from ._data import Content
from ._errors import PermanentError, UnibusError
from ._exchange import Exchange
from ._flows import attempt_request
from ._gateway import Gateway
from ._operations import Ended, RunOperation
from ._run_host import Poll, WatchAnswer, WatchState
from ._run_past import RunEvent, RunPast
from ._side_tasks import BranchPause, has_branches
from ._step_values import limited_step
from ._wire import Json

_QUESTION_STEP = re.compile(r"(?s)(.*) ↻[0-9a-f]{32}")
_BRANCH_SECONDS = 2.0
_WORK_SECONDS = 3600.0  # that a wait gives the steps beside it, whose work a replay would repeat
_SHORT_WORK_SECONDS = 60.0  # the same for a spawn or another thread, for which those steps may be waiting


class OneWaitHost:
    """Keeps no events. Each request of a wait can end the run, so it holds them back until the run is idle."""

    def __init__(self, gateway: Gateway, job: Exchange, job_info: Callable[[], Awaitable[Json]]) -> None:
        self.past = RunPast()
        self.clock = LOOP_CLOCK
        self._gateway = gateway
        self._job = job
        self._job_info = job_info
        self._asked: set[str] | None = None
        self._pause = BranchPause(_BRANCH_SECONDS, self.clock)
        self._ready: set[str] = set()
        self._also_absent: str | None = None

    def is_stopping(self) -> bool:
        return self._job.is_stopping

    async def find_step(self, name: str) -> Content | None:
        absent, self._also_absent = self._also_absent, None
        if absent and name == absent:
            return None
        found = await attempt_request(self._gateway, self._job.id, "steps.find", {"name": name})
        self._also_absent = found.get("also_absent")
        return _wire.content(found["value"]) if "value" in found else None

    async def store_step(self, name: str, value: Content) -> Content:
        limited_step(name, value, RECORD_BYTES)
        self._also_absent = None
        return _wire.content(await attempt_request(self._gateway, self._job.id, "steps.store", {"name": name, **_wire.payload(value)}))

    async def poll(self, name: str, poll: Poll) -> Ended[object] | None:
        if name not in self._ready:
            return None
        self._ready.remove(name)
        return await poll(name)

    def note(self, events: list[RunEvent]) -> None:
        pass

    def note_hold(self, is_held: bool) -> None:
        pass

    async def save(self, withdraw: list[str]) -> None:
        pass

    async def watch(self, waits: list[RunOperation], state: WatchState) -> WatchAnswer:
        if state == "resuming" or not waits:
            return WatchAnswer()
        _refuse_overlap([operation for operation in waits if operation.is_wait])
        spawns = [operation.stored for operation in waits if operation.kind == "spawn"]
        first = waits[0] if spawns else await self._first(waits)
        if state == "busy":
            await asyncio.sleep(_SHORT_WORK_SECONDS if spawns or first.is_loose else _WORK_SECONDS)
        elif not spawns and has_branches(waits) and await self._may_be_new(first):
            await self._pause.wait(waits)
        ready = spawns or [first.stored]
        self._ready = set(ready)
        return WatchAnswer(ready)

    async def park(self, waits: list[RunOperation]) -> None:
        pass

    async def _first(self, waits: list[RunOperation]) -> RunOperation:
        """Prefers the questions of earlier runs, which may have their answers: a replay can reach them in another order."""
        if self._asked is None and len(waits) > 1 and waits[0].kind == "question":
            with contextlib.suppress(UnibusError):  # only the order depends on it
                self._asked = {match[1] for step in (await self._job_info()).get("steps", []) if (match := _QUESTION_STEP.fullmatch(step))}
        return next((operation for operation in waits if operation.stored in (self._asked or ())), waits[0])

    async def _may_be_new(self, wait: RunOperation) -> bool:
        with contextlib.suppress(UnibusError):  # the wait itself gets that error
            return await self.find_step(wait.stored) is None
        return False


def _refuse_overlap(waits: list[RunOperation]) -> None:
    if len(waits) > 1 and {operation.kind for operation in waits} not in ({"sleep"}, {"question"}):
        advice = "upgrade the gateway, or wait in turn"
        raise PermanentError("step-overlap", f"{waits[-1].name!r} overlaps another wait, but this gateway has one at a time: {advice}")

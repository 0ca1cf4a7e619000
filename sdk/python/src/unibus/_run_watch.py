"""The one outstanding watch of a run."""

from __future__ import annotations

import asyncio
from collections.abc import Callable

from ._operations import RunOperation
from ._run_host import RunHost, WatchAnswer, WatchState


class RunWatch:
    def __init__(self, host: RunHost, on_answer: Callable[[WatchAnswer], None], on_error: Callable[[Exception], None]) -> None:
        self.has_lent_slot = False
        self._host = host
        self._on_answer = on_answer
        self._on_error = on_error
        self._asked: tuple[list[RunOperation], WatchState] = [], "busy"
        self._task: asyncio.Task[None] | None = None

    def ask(self, waits: list[RunOperation], state: WatchState) -> None:
        """Replaces the outstanding watch, unless that is the same."""
        if (waits, state) != self._asked:
            self.drop()
            self._asked = waits, state
            self.has_lent_slot |= state == "idle"
            self._task = asyncio.create_task(self._watch(waits, state), name="unibus watch")

    def drop(self) -> None:
        if self._task:
            self._task.cancel()
        self._task, self._asked = None, ([], "busy")

    async def _watch(self, waits: list[RunOperation], state: WatchState) -> None:
        await asyncio.sleep(0)  # the answer must not come inside `ask`, as it could with eager tasks
        try:
            answer = await self._host.watch(waits, state)
        except Exception as error:
            self._on_error(error)
            return
        self._task, self._asked = None, ([], "busy")
        self.has_lent_slot &= answer.park
        self._on_answer(answer)

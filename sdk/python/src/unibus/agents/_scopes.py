"""Numbers the calls of one agent: those of the turn's own, or those of an agent inside a tool."""

from __future__ import annotations

import asyncio
import contextvars
import itertools
import logging
from collections import Counter
from collections.abc import Awaitable, Callable
from typing import Any

from .._job_labels import label_of
from ._model_calls import ModelCall, Speech
from ._notes import TurnNotes
from ._run import TurnRun
from ._tool_calls import ToolCall, call_name, short_digest

_log = logging.getLogger("unibus")

_CHANGED_AGENT = (
    "in a replay of the call %r of %s, an inner agent has an input or instructions that no earlier run had, and counts as %s: "
    "read what can change inside current_turn().job.step"
)

running_scope: contextvars.ContextVar[CallScope] = contextvars.ContextVar("running_scope")


class CallScope:
    """Each try of a tool has a scope of its own, so a replay that skips the tool changes no other number."""

    def __init__(self, run: TurnRun, notes: TurnNotes, tool_key: str = "", name: str = "") -> None:
        self.run = run
        self.tool_key = tool_key
        """The key of the tool's call that encloses it, if any."""
        self.agents: list[CallScope | None] = []
        """A place for each run of a framework's agent inside it, for the scope that `begin_agent` gives."""
        self.model_calls = 0
        self.is_replay = notes.is_replay
        self._notes = notes
        self._name = name
        self._is_in_model = False
        self._model_error: Exception | None = None
        self._tool_calls: Counter[str] = Counter()
        self._agents: set[int] = set()
        self._has_recognized = False
        self._choosing = asyncio.Lock()

    @property
    def is_outside_steps(self) -> bool:
        """Is true if each replay of this scope reaches the calling code."""
        return self.run.innermost_step() == self.tool_key

    async def model(self, work: Callable[[Speech], Awaitable[object]]) -> Any:
        await self._admit("Turn.model")
        if self._is_in_model:
            self.run.refuse("two calls of Turn.model at once", "await the first, or run the others inside tools")
        self._is_in_model, self._model_error = True, None
        try:
            value = await ModelCall(self.run, self._notes, self._name and short_digest(self._name), self.model_calls + 1, work).result()
        except Exception as error:
            self._model_error = error
            raise
        finally:
            self._is_in_model = False
        self.model_calls += 1  # a fallback takes the step of the call that has failed, so a replay finds its value at once
        return value

    async def tool(self, name: str, arguments: str, work: Callable[[], object]) -> Any:
        await self._admit("Turn.tool")
        self.require_intact()
        call = call_name(name, f"{self._name}\n{arguments}" if self._name else arguments)
        self._tool_calls[call] += 1
        key = f"{call} {self._tool_calls[call]}"

        def work_in_scope() -> object:
            running_scope.set(CallScope(self.run, self._notes, key, key))  # each step has its own context
            return work()

        return await ToolCall(self.run, self._notes, key, name, arguments, work_in_scope).result()

    async def begin_agent(self, description: str) -> CallScope:
        """Returns the scope of an agent inside a tool. The description has the agent's instructions, tools and input.

        Agents side by side may begin in another order in a replay, so a step keeps the description of each number. One that has changed,
        as by a time in it, gets the first free number. But if others were recognized, it is more likely a new one.
        """
        await self._admit("an agent")
        digest, stem = short_digest(description), f"agent {short_digest(self._name)}"
        async with self._choosing:
            free: list[int] = []
            for number in itertools.count(1):
                if number not in self._agents:
                    free.append(number)
                    if (stored := await self.run.stored_text(f"{stem} {number}")) in (digest, None):
                        break
            if len(free) > 1:
                self.run.allow_other_agents()
            if not stored and len(free) > 1:
                number = number if self._has_recognized else free[0]
                guess = "a new agent, whose calls all run" if self._has_recognized else "the next stored agent, whose calls it takes"
                _log.warning(_CHANGED_AGENT, self.tool_key, label_of(self.run.job), guess)
            self._has_recognized |= bool(stored)
            self._agents.add(number)
        await self.run.job.step(f"{stem} {number}", lambda: digest)  # a replay may hold this back until another agent has begun
        return CallScope(self.run, self._notes, self.tool_key, f"{stem} {number}")

    def require_intact(self) -> None:
        """Keeps an agent from going on after it has swallowed a wait, a cancel or the failure of its model."""
        self.run.require_running()
        if self._model_error:
            self.run.fail(self._model_error)

    async def _admit(self, what: str) -> None:
        """Refuses a numbered call that a replay would skip, since later calls would then take its number."""
        await self.run.pace_refusal()
        if not self.is_outside_steps:
            self.run.require_running()
            self.run.refuse(f"{what} inside a step", "call it outside that step, or inside a tool")

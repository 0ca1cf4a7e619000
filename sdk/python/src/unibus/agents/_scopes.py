"""Numbers the calls of one agent: those of the turn's own, or those of an agent inside a tool."""

from __future__ import annotations

import asyncio
import contextvars
import itertools
from collections import Counter
from collections.abc import Awaitable, Callable
from typing import Any

from ._model_calls import ModelCall, Speech
from ._notes import TurnNotes
from ._run import TurnRun
from ._tool_calls import ToolCall, call_name, short_digest

_STABLE_AGENTS = "read what can change, such as the time, inside current_turn().job.step"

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
        self._nodes: dict[str, bool] = {}  # tells for each working node whether it has made numbered calls
        self._choosing = asyncio.Lock()

    @property
    def is_outside_steps(self) -> bool:
        """Is true if no step of the program's own encloses the calling code."""
        return (step := self.run.innermost_step()) == self.tool_key or step in self._nodes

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

    async def node(self, name: str, work: Callable[[], Awaitable[object]]) -> Any:
        """Runs a node of a graph as a step. If it has run an agent, the step keeps the numbers at which later calls go on."""

        async def counted() -> object:
            self._nodes[name] = False
            try:
                value = await work()
            finally:
                has_calls = self._nodes.pop(name)
            if not has_calls:
                return {"value": value}
            self.require_intact()
            return {"value": value, "models": self.model_calls, "tools": self._tool_calls, "agents": list(self._agents)}

        stored: Any = await self.run.job.step(name, counted)
        self.model_calls = max(self.model_calls, stored.get("models", 0))
        self._tool_calls |= Counter(stored.get("tools", {}))
        self._agents.update(stored.get("agents", ()))
        return stored["value"]

    async def begin_agent(self, description: str) -> CallScope:
        """Returns the scope of an agent inside a tool. The description has the agent's instructions, tools and input.

        Agents side by side may begin in another order in a replay, so a step keeps the description of each number.
        An unknown one cannot begin while a stored one is missing, since it may be that one with another input.
        """
        await self._admit("an agent")
        digest, stem = short_digest(description), f"agent {short_digest(self._name)}"
        async with self._choosing:
            for number in itertools.count(1):
                if number not in self._agents and await self.run.stored_text(f"{stem} {number}") in (digest, None):
                    break
            self._agents.add(number)

        def begin() -> str:
            if not self._agents.issuperset(range(1, number)):
                self.run.refuse(f"an inner agent of {self.tool_key!r} whose input or instructions change in a replay", _STABLE_AGENTS)
            return digest

        await self.run.job.step(f"{stem} {number}", begin)  # a replay holds this back until the stored agents have begun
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
        if (step := self.run.innermost_step()) in self._nodes:
            self._nodes[step] = True

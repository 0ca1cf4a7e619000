"""Makes a step of each plain node of a graph, and of each hook that is not LangChain's own."""

from __future__ import annotations

import contextlib
import contextvars
import copy
import dataclasses
import uuid
from collections import Counter
from typing import Any

from langchain_core.messages import BaseMessage
from langchain_core.runnables import Runnable, RunnableConfig
from langgraph.errors import GraphBubbleUp, ParentCommand
from langgraph.graph import START
from langgraph.pregel import Pregel

from ..._errors import PermanentError
from .._scopes import CallScope, running_scope
from .._tool_calls import safe_name, short_digest
from ._contexts import ContextWatch
from ._graphs import USE_APPROVE, is_durable, is_stock_hook
from ._listener import STEP_MARK, said_by_id
from ._values import Values

_GIVE_THE_CONTEXT = "a replay skips it, so make the whole context in the function that replies() takes as context="

running_graph: contextvars.ContextVar[tuple[str, Counter[str]]] = contextvars.ContextVar("running_graph")
"""The name of the node that runs this graph, if any, and how often each of its own nodes has begun."""


def with_steps(graph: Any) -> Any:
    """Returns a copy, so the graph itself still runs without a turn."""
    nodes = dict(graph.nodes)
    for name, node in graph.nodes.items():
        if name != START and not is_stock_hook(name) and not (is_durable(graph) and name in ("model", "tools")):
            bound = _Node(name, with_steps(node.bound) if isinstance(node.bound, Pregel) else node.bound)
            nodes[name] = node.copy({"bound": bound, "metadata": {**(node.metadata or {}), STEP_MARK: name}})
    return graph.copy({"nodes": nodes})


class _Node(Runnable[Any, Any]):
    def __init__(self, name: str, bound: Runnable[Any, Any]) -> None:
        self.name: str = name
        self._bound = bound

    def invoke(self, input: Any, config: RunnableConfig | None = None, **options: Any) -> Any:
        raise NotImplementedError("a turn is async")

    async def ainvoke(self, input: Any, config: RunnableConfig | None = None, **options: Any) -> Any:
        scope, (outer, counts) = running_scope.get(), running_graph.get()
        metadata = (config or {}).get("metadata", {})
        path = metadata.get("langgraph_path", ())
        places = [scope.tool_key, outer, *(str(each) for each in path[1:2] if isinstance(each, int))]  # the last is the index of a `Send`
        stem = f"node {safe_name(self.name)}"
        if any(places) or safe_name(self.name) != self.name:
            stem += " " + short_digest("\n".join([*places, self.name]))
        number = counts[stem] + 1
        if isinstance(self._bound, Pregel):
            counts[stem] = number
            token = running_graph.set((f"{stem} {number}", Counter()))
            try:
                return await self._bound.ainvoke(input, config, **options)
            finally:
                running_graph.reset(token)
        state = _State(input)
        stored = await scope.node(f"{stem} {number}", lambda: self._work(scope, state, input, config))
        counts[stem] = number  # a retry policy takes the step of the try that has failed
        state.apply(stored["edits"])
        said_by_id.get().update(stored["said"])
        if "handoff" in stored:
            command = state.values.thaw(stored["handoff"])
            if ":" in command.graph:  # it names its graph by the ids of tasks, which differ in a replay
                tasks = metadata["langgraph_checkpoint_ns"].split("|")[: command.graph.count("|") + 1]
                command = dataclasses.replace(command, graph="|".join(tasks))
            raise ParentCommand(command)
        return state.values.thaw(stored["update"])

    async def _work(self, scope: CallScope, state: _State, input: Any, config: RunnableConfig | None) -> object:
        said = said_by_id.get()
        earlier, before, context = set(said), state.frozen_containers(), ContextWatch(config)
        try:
            key, outcome = "update", await self._bound.ainvoke(input, config)
        except ParentCommand as handoff:
            key, outcome = "handoff", handoff.args[0]
        except GraphBubbleUp:
            scope.run.refuse("interrupt()", USE_APPROVE)
        if context.has_changed():
            scope.run.refuse(f"the hook or node {self.name!r}, which changes runtime.context", _GIVE_THE_CONTEXT)
        edits = {name: value for name, value in state.frozen_containers().items() if value != before.get(name)}
        try:
            frozen = state.values.freeze(outcome)
        except PermanentError as error:
            scope.run.fail(error)
        return {key: frozen, "edits": edits, "said": {id: text for id, text in said.items() if id not in earlier}}


class _State:
    """The input of a node, whose lists and dicts the node may change in place."""

    def __init__(self, input: Any) -> None:
        fields = input if isinstance(input, dict) else getattr(input, "__dict__", {})
        self._containers = {name: value for name, value in fields.items() if type(value) in (list, dict)}
        self._messages = self._containers.get("messages", [])
        self.values = Values(copy.deepcopy(self._messages))

    def frozen_containers(self) -> dict[str, object]:
        for message in self._messages:
            if isinstance(message, BaseMessage) and message.id is None:  # or it would count twice if the node also returns it
                message.id = str(uuid.uuid4())
        frozen = {}
        for name, value in self._containers.items():
            with contextlib.suppress(PermanentError):
                frozen[name] = self.values.freeze(value)
        return frozen

    def apply(self, edits: dict[str, object]) -> None:
        for name, value in self.values.thaw(edits).items():
            if name == "messages":  # a pydantic state has its own list, but shares the messages with the graph
                for old, new in zip(self._messages, value, strict=False):
                    if isinstance(old, BaseMessage) and type(old) is type(new) and old.id == new.id:
                        vars(old).update(vars(new))
            if isinstance(container := self._containers[name], list):
                container[:] = value
            else:
                container.clear()
                container.update(value)

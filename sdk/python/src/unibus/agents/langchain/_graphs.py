"""Finds what a graph does that a turn must refuse, or does otherwise than LangChain alone."""

from __future__ import annotations

import inspect
import logging
import re
from typing import Any

from langchain.agents import middleware
from langgraph.graph import START

from .._run import unsupported

_log = logging.getLogger("unibus")

USE_APPROVE = "call unibus.agents.approve in the tool"

_MOVE = "put Durable() first. That can change the keys of calls, so let the open turns end before"
_BLINDED = {
    "ModelFallbackMiddleware": "its models are not asked while the first one is busy",
    "ModelRetryMiddleware": "it never sees the error of a busy model",
    "ToolRetryMiddleware": "it never sees the error of a tool",
}
_KNOWN_STATE = {"messages", "structured_response", "todos"}
_CHAIN = ("awrap_model_call_handler", "single_handler", "outer", "inner")  # the variables by which create_agent chains its middleware


class Differences:
    """Warns once of each difference that one agent has."""

    def __init__(self) -> None:
        self._told: set[str] = set()

    def tell(self, difference: str) -> None:
        if difference not in self._told:
            self._told.add(difference)
            _log.warning("as a turn, this agent differs from LangChain alone: %s", difference)

    def check_hooks(self, graph: Any) -> None:
        """Warns of the nodes that may have effects, and of the hooks that typically count tokens. Those of LangChain have no effects."""
        plain = [] if _is_durable(graph) else [name for name, node in graph.nodes.items() if name != START and not node.subgraphs]
        if plain:
            self.tell(f"a replay runs the nodes {plain} again: keep their effects and requests inside current_turn().job.step")
        for node in graph.nodes:
            if node.endswith(".after_model") and not hasattr(middleware, re.split(r"[.\[]", node)[0]):
                self.tell(f"a replay runs the hook {node} again for each stored answer: give it no effects, and count tokens in a callback")

    def check_state(self, graph: Any, state: dict[str, Any]) -> None:
        for key in (state.keys() - _KNOWN_STATE) & set(graph.output_channels):
            self.tell(f"the state {key!r} lasts only one turn: keep it in your database, under the turn's group")


def check(graph: Any, differences: Differences, *, has_context: bool) -> None:
    graphs = [graph] if _is_durable(graph) else [graph, *(each for _, each in graph.get_subgraphs(recurse=True))]
    if not any(map(_is_durable, graphs)):
        raise unsupported("a graph without Durable", "make it with create_agent(..., middleware=[Durable()])")
    if "messages" not in graph.output_channels:
        raise unsupported("a graph without messages", "derive its state from MessagesState")
    for each in graphs:
        _refuse_features(each)
        _check_middleware(each, differences)
    if _is_durable(graph):
        _check_async(graph, differences)
    if graph.context_schema and not has_context:
        differences.tell("runtime.context is None: give replies() a function as context=")


def _is_durable(graph: Any) -> bool:
    return "Durable.before_agent" in graph.nodes


def _refuse_features(graph: Any) -> None:
    if graph.checkpointer:
        raise unsupported("a checkpointer", "leave it out, since steps and the conversation replace it")
    if "HumanInTheLoopMiddleware.after_model" in graph.nodes:
        raise unsupported("HumanInTheLoopMiddleware", USE_APPROVE)
    if "SummarizationMiddleware.before_model" in graph.nodes:
        raise unsupported("SummarizationMiddleware", "limit the history with the agent's recall")
    if graph.interrupt_before_nodes or graph.interrupt_after_nodes:
        raise unsupported("interrupt_before or interrupt_after", USE_APPROVE)


def _check_middleware(graph: Any, differences: Differences) -> None:
    for node in graph.nodes.values():
        owner = getattr(getattr(node.bound, "func", None), "__self__", None)
        if getattr(owner, "thread_limit", None) is not None:
            differences.tell(f"the thread_limit of {type(owner).__name__} counts within one turn only: count in your database")
    for chain in _chains_of(graph).values() if _is_durable(graph) else ():
        names = [type(each).__name__ for each in chain]
        for name in _BLINDED.keys() & names[: names.index("Durable") if "Durable" in names else 0]:
            differences.tell(f"{name} stands before Durable(), so {_BLINDED[name]}: {_MOVE}")


def _check_async(graph: Any, differences: Differences) -> None:
    for hook, chain in _chains_of(graph).items():
        for each in chain:
            if getattr(type(each), hook) is getattr(middleware.AgentMiddleware, hook):
                differences.tell(f"a turn is async, so each call fails in {type(each).__name__}: give it an async function as {hook}")


def _chains_of(graph: Any) -> dict[str, list[object]]:
    tools = graph.nodes["tools"].bound if "tools" in graph.nodes else None
    return {
        "awrap_model_call": _middleware_in(getattr(graph.nodes["model"].bound, "afunc", None)),
        "awrap_tool_call": _middleware_in(getattr(tools, "_awrap_tool_call", None)),
    }


def _middleware_in(chain: Any) -> list[object]:
    """Returns the middleware of a chain of wrappers, the outermost first. A graph has no public list of them."""
    if owner := getattr(inspect.unwrap(chain), "__self__", None):
        return [owner]
    variables = inspect.getclosurevars(chain).nonlocals if inspect.isfunction(chain) else {}
    return [each for name in _CHAIN for each in (_middleware_in(variables[name]) if name in variables else ())]

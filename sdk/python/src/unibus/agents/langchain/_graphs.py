"""Refuses what a turn cannot do as LangChain alone does it."""

from __future__ import annotations

import inspect
import re
from typing import Any

from langchain.agents import middleware
from langgraph.channels import EphemeralValue, UntrackedValue

from .._run import unsupported

USE_APPROVE = "call unibus.agents.approve in the tool"
COMMANDS = "accumulated_commands"
"""The variable in which ``create_agent`` collects the updates of the middleware inside a ``wrap_model_call``."""

_MOVE = "put Durable() first. That can change the keys of calls, so let the open turns end before"
_HARMLESS_WRAPPERS = {"TodoListMiddleware", "ContextEditingMiddleware"}  # they need no error, and have no effect
_KNOWN_STATE = {"messages", "structured_response", "todos", "unibus_agent", "thread_model_call_count", "thread_tool_call_count"}
_CHAIN = ("awrap_model_call_handler", "single_handler", "outer", "inner")  # the variables by which create_agent chains its middleware
_STOCK_HOOK = re.compile(r"(\w+)(\[.*\])?\.(before|after)_(agent|model)")


def check(graph: Any) -> None:
    graphs = [graph] if is_durable(graph) else [graph, *(each for _, each in graph.get_subgraphs(recurse=True))]
    if not any(map(is_durable, graphs)):
        raise unsupported("a graph without Durable", "make it with create_agent(..., middleware=[Durable()])")
    if "messages" not in graph.output_channels:
        raise unsupported("a graph without messages", "derive its state from MessagesState")
    for each in graphs:
        _refuse_features(each)
        if is_durable(each):
            _check_wrappers(each)


def check_conversation(graph: Any) -> None:
    """Refuses what a checkpointer would take to the next turn, since a conversation has only messages."""
    for node in graph.nodes.values():
        owner = getattr(getattr(node.bound, "func", None), "__self__", None)
        if getattr(owner, "thread_limit", None) is not None:
            raise unsupported(f"the thread_limit of {type(owner).__name__}", "use run_limit, or count in your database")
    channels = graph.builder.channels.items()
    if lost := sorted({key for key, channel in channels if not isinstance(channel, EphemeralValue | UntrackedValue)} - _KNOWN_STATE):
        advice = "keep it in your database, or declare it as Annotated[..., UntrackedValue] if each turn may begin without it"
        raise unsupported(f"the state {lost} in a conversation", advice)


def is_durable(graph: Any) -> bool:
    return "Durable.before_agent" in graph.nodes


def is_stock_hook(node: str) -> bool:
    """Returns whether a node is a hook of LangChain's own middleware or of `Durable`, which each replay may run."""
    return bool((found := _STOCK_HOOK.fullmatch(node)) and (found[1] == "Durable" or inspect.isclass(getattr(middleware, found[1], None))))


def _refuse_features(graph: Any) -> None:
    if graph.checkpointer:
        raise unsupported("a checkpointer", "leave it out, since steps keep the progress of a turn, and the conversation its messages")
    if "HumanInTheLoopMiddleware.after_model" in graph.nodes:
        raise unsupported("HumanInTheLoopMiddleware", USE_APPROVE)
    if "SummarizationMiddleware.before_model" in graph.nodes:
        raise unsupported("SummarizationMiddleware", "limit the history with the agent's recall")
    if graph.interrupt_before_nodes or graph.interrupt_after_nodes:
        raise unsupported("interrupt_before or interrupt_after", USE_APPROVE)


def _check_wrappers(graph: Any) -> None:
    for hook, chain in _chains_of(graph).items():
        names = [type(each).__name__ for each in chain]
        if "Durable" not in names:
            raise unsupported("this version of LangChain, whose middleware it cannot check", "upgrade unibus, or install langchain 1.2")
        for name in names[: names.index("Durable")]:
            if name not in _HARMLESS_WRAPPERS:
                raise unsupported(f"{name} before Durable(), where it would miss errors and run again in each replay", _MOVE)
        for each in chain:
            if getattr(type(each), hook) is getattr(middleware.AgentMiddleware, hook):
                raise unsupported(f"the middleware {type(each).__name__}, which is not async", f"give it an async function as {hook}")


def _chains_of(graph: Any) -> dict[str, list[object]]:
    chains = {"awrap_model_call": _middleware_in(getattr(graph.nodes["model"].bound, "afunc", None))}
    if "tools" in graph.nodes:
        chains["awrap_tool_call"] = _middleware_in(getattr(graph.nodes["tools"].bound, "_awrap_tool_call", None))
    return chains


def _middleware_in(chain: Any) -> list[object]:
    """Returns the middleware of a chain of wrappers, the outermost first. A graph has no public list of them."""
    if owner := getattr(inspect.unwrap(chain), "__self__", None):
        return [owner]
    variables = inspect.getclosurevars(chain).nonlocals if inspect.isfunction(chain) else {}
    if "_to_composed_result" in variables and "inner" in variables and COMMANDS not in chain.__code__.co_cellvars:
        return []
    return [each for name in _CHAIN for each in (_middleware_in(variables[name]) if name in variables else ())]

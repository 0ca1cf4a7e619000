"""Runs an agent of LangChain 1.x in turns: give `Durable` to ``create_agent``, and its `replies` to `unibus.agents.agent`."""

from __future__ import annotations

import functools
import inspect
import json
from collections import Counter
from collections.abc import Awaitable, Callable, Sequence
from typing import Annotated, Any, final

from langchain.agents.middleware import AgentMiddleware, AgentState, ModelRequest, ModelResponse, ToolCallRequest
from langchain.agents.middleware.types import PrivateStateAttr
from langchain_core.messages import BaseMessage, HumanMessage, messages_from_dict
from langgraph.graph.state import CompiledStateGraph

from ..._failures import result_of
from .._handler import STRUCTURED_STEP, FrameworkReply
from .._run import unsupported
from .._scopes import CallScope, running_scope
from .._threads import on_own_thread
from .._tool_tries import running_try
from .._turn import Turn
from ._graphs import USE_APPROVE, check, check_conversation
from ._listener import Listener, said_by_id
from ._messages import as_json, remembered, user_message
from ._models import call_model, commands_of, history_ids
from ._nodes import running_graph, with_steps
from ._tools import call_tool

__all__ = ["Durable", "replies"]


def replies(
    graph: CompiledStateGraph[Any, Any, Any, Any], *, context: Callable[[Turn], object] | None = None
) -> Callable[[Turn], Awaitable[Sequence[object]]]:
    """Makes the ``reply`` of an agent from what ``create_agent`` has returned, or from a graph of messages around such agents.

    `context` returns the ``runtime.context`` of a turn, and may be async. The ``thread_id`` is the turn's group, or else its job's id.

    Each plain node and each hook of your own is a step. What a turn cannot do as LangChain alone fails as ``agent-unsupported``, such as
    a checkpointer, interrupts, state that outlasts a turn, and middleware that summarizes the history or rewrites the model's text.
    """
    check(graph)
    listened = with_steps(graph).with_config(callbacks=[Listener()])
    own_config = (graph.config or {}).get("configurable", {})

    async def reply(turn: Turn) -> Sequence[object]:
        scope = running_scope.get()
        if turn.group and not scope.is_replay:  # a turn that has begun goes on
            check_conversation(graph)
        running_graph.set(("", Counter()))
        said: dict[str, str] = {}
        said_by_id.set(said)
        history = messages_from_dict(turn.history)
        history_ids.set(known := {message.id for message in history if message.id})
        state: dict[str, Any] = {"messages": [*history, user_message(turn)]}
        config = {"configurable": {"thread_id": turn.group or turn.job.id, **own_config}}
        given = context and context(turn)
        given = await given if inspect.isawaitable(given) else given
        # The mode "messages" makes models stream. Their tokens go to the listener, which runs inside the model's step.
        async for mode, values in listened.astream(state, config, context=given, stream_mode=["messages", "values"]):
            if mode == "values":
                if "__interrupt__" in (state := values):
                    scope.run.refuse("interrupt()", USE_APPROVE)
                if any(said.get(message.id, message.text) != message.text for message in state["messages"]):
                    scope.run.refuse("a hook or node that rewrites the model's text", "followers have seen it, so add a message")
        await _say_ending(scope, state["messages"][-1], state.get("structured_response"))
        return remembered([message for message in state["messages"] if message.id not in known], turn._most_bytes)

    return FrameworkReply("langchain", reply)


class _DurableState(AgentState, total=False):  # type: ignore[call-arg]  # the base is a TypedDict
    unibus_agent: Annotated[int, PrivateStateAttr]
    """The place of an agent inside a tool among the `CallScope.agents`."""


@final
class Durable(AgentMiddleware):
    """Makes a step of each call of the model or a tool. Put it first in the list of middleware.

    An agent that a tool runs needs it too, and works with ``invoke`` or ``ainvoke``.
    """

    state_schema = _DurableState

    async def abefore_agent(self, state: dict[str, Any], runtime: object) -> dict[str, int] | None:
        """Refuses to run outside a turn. This hook is a node of the graph, by which `replies` sees the middleware."""
        if (scope := running_scope.get(None)) and scope.tool_key:
            scope.agents.append(None)
            return {"unibus_agent": len(scope.agents) - 1}
        if said_by_id.get(None) is None:
            raise unsupported("Durable without replies", "run the graph as agent(replies(graph)), or inside a tool of a turn")
        return None

    async def awrap_model_call(self, request: ModelRequest, handler: Callable[[ModelRequest], Awaitable[ModelResponse]]) -> ModelResponse:
        """Calls the model as `Turn.model` does."""
        return await call_model(await _scope_of(request, _instructions_of(request)), request, handler, commands_of(handler))

    async def awrap_tool_call(self, request: ToolCallRequest, handler: Callable[[ToolCallRequest], Awaitable[object]]) -> Any:
        """Calls a tool as `Turn.tool` does."""
        return await call_tool(await _scope_of(request, []), request, handler)

    def before_agent(self, state: dict[str, Any], runtime: object) -> Any:
        """Serves ``invoke`` inside a plain function that is a tool."""
        return _wait_for(self.abefore_agent, state, runtime)

    def wrap_model_call(self, request: ModelRequest, handler: Callable[[ModelRequest], ModelResponse]) -> Any:
        """Serves ``invoke`` inside a plain function that is a tool."""

        async def call() -> ModelResponse:
            scope = await _scope_of(request, _instructions_of(request))
            return await call_model(
                scope, request, lambda changed: on_own_thread(functools.partial(handler, changed)), commands_of(handler)
            )

        return _wait_for(call)

    def wrap_tool_call(self, request: ToolCallRequest, handler: Callable[[ToolCallRequest], object]) -> Any:
        """Serves ``invoke`` inside a plain function that is a tool."""
        return _wait_for(self.awrap_tool_call, request, lambda changed: on_own_thread(functools.partial(handler, changed)))


async def _scope_of(request: ModelRequest | ToolCallRequest, instructions: list[str]) -> CallScope:
    """Returns the turn's scope, or that of an inner agent. The latter begins at the agent's first call, which shows what it is."""
    scope, place = running_scope.get(), request.state.get("unibus_agent")
    if place is None or not scope.tool_key:
        return scope
    texts = [*instructions, *(message.text for message in request.state["messages"])]
    scope.agents[place] = inner = scope.agents[place] or await scope.begin_agent(json.dumps(texts))
    return inner


def _instructions_of(request: ModelRequest) -> list[str]:
    return [request.system_message.text if request.system_message else "", *(getattr(tool, "name", "") for tool in request.tools)]


def _wait_for(hook: Callable[..., Any], *arguments: object) -> object:
    call = running_try.get(None)
    if call is None or call.threads.is_on_loop:
        raise unsupported("invoke() outside the thread of a tool", "await ainvoke(), or run the graph as agent(replies(graph))")
    return result_of(call.threads.submit(hook(*arguments)))


async def _say_ending(scope: CallScope, last: BaseMessage, structured: object) -> None:
    """Says an answer that the model has not written as text: a structured one, or that of a middleware or a tool with ``return_direct``."""
    scope.require_intact()  # a middleware may have made that message of the model's error
    text, said = last.text, said_by_id.get()
    if structured is not None and not scope.tool_key:
        text = await scope.run.job.step(STRUCTURED_STEP, lambda: json.dumps(as_json(structured), ensure_ascii=False))
    if not isinstance(last, HumanMessage) and last.id not in said and text not in list(said.values())[-1:]:
        await scope.model(lambda say: say(text))

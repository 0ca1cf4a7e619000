"""Runs an agent of LangChain 1.x in turns: give `Durable` to ``create_agent``, and its `replies` to `unibus.agents.agent`."""

from __future__ import annotations

import contextvars
import json
import logging
import re
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass
from typing import Any, NoReturn, final

from langchain.agents.middleware import AgentMiddleware, ModelRequest, ModelResponse, ToolCallRequest
from langchain_core.callbacks import AsyncCallbackHandler
from langchain_core.messages import AIMessage, BaseMessage, HumanMessage, ToolMessage, messages_from_dict, messages_to_dict
from langgraph.errors import GraphBubbleUp
from langgraph.graph.state import CompiledStateGraph

from .._contents import RECORD_BYTES
from .._errors import CallError, RetryAfterError
from .._step_values import encode_step, fits_record
from ._handler import FrameworkReply
from ._model_calls import Say
from ._run import unsupported
from ._tool_calls import ERROR_PREFIX
from ._turn import Turn, current_turn

__all__ = ["Durable", "replies"]

_log = logging.getLogger("unibus")

_FINISH_KEYS = ("finish_reason", "stop_reason", "stopReason", "done_reason", "status")  # each provider has its own
_TOKEN_LIMITS = ("length", "max_tokens", "incomplete")
_UNREADABLE = "unreadable_arguments"
_NOT_RUN = re.compile(r"<(coroutine|generator|async_generator) object \S+ at 0x\w+>")  # LangChain passes on only this text
_USE_APPROVE = "call unibus.agents.approve in the tool"


def replies(graph: CompiledStateGraph[Any, Any, Any, Any]) -> Callable[[Turn], Awaitable[Sequence[object]]]:
    """Makes the ``reply`` of an agent from what ``create_agent`` has returned.

    These fail as ``agent-unsupported``: a checkpointer, interrupts, a ``response_format``, tools that return a ``Command``, and
    middleware that summarizes the history or rewrites the model's text.
    """
    _check(graph)
    listened = graph.with_config(callbacks=[_TokenListener()])

    async def reply(turn: Turn) -> Sequence[object]:
        _said_by_id.set({})
        history = messages_from_dict(turn.history)
        messages = [*history, HumanMessage(turn.prompt)]
        # The mode "messages" makes models stream. Their tokens go to the listener, which runs inside the model's step.
        async for mode, state in listened.astream({"messages": messages}, stream_mode=["messages", "values"]):
            if mode == "values":
                if "__interrupt__" in state:
                    _refuse("interrupt()", _USE_APPROVE)
                messages = state["messages"]
                _require_as_said(messages)
        await _say_ending(turn, messages[-1])
        known = {message.id for message in history}
        return list(messages_to_dict([message for message in messages if message.id not in known]))

    return FrameworkReply("langchain", reply)


@final
class Durable(AgentMiddleware):
    """Makes a step of each call of the model or a tool. Put it last in the list of middleware."""

    async def abefore_agent(self, state: object, runtime: object) -> None:
        """Refuses to run without `replies`. This hook is a node of the graph, by which that function sees the middleware."""
        if _said_by_id.get(None) is None:
            raise unsupported("Durable without replies", "run the graph as agent(replies(graph))")

    async def awrap_model_call(self, request: ModelRequest, handler: Callable[[ModelRequest], Awaitable[ModelResponse]]) -> ModelResponse:
        """Calls the model with `Turn.model`."""
        if request.response_format is not None:
            _refuse("response_format", "let a tool take the structured value")

        async def work(say: Say) -> object:
            _running_stream.set(stream := _TokenStream(say))
            answer, *others = (await handler(request)).result
            if not stream.has_begun:
                await say(answer.text)
            elif not _finish_reason(answer):
                message = "a stream without a finish reason: if the model never gives one, set its disable_streaming"
                raise RetryAfterError("stream-broken", message, 0)
            return messages_to_dict([_mark_unreadable_calls(answer), *others])

        messages = messages_from_dict(await current_turn().model(work))
        _said_by_id.get().update({message.id: message.text for message in messages})
        return ModelResponse(messages)

    async def awrap_tool_call(self, request: ToolCallRequest, handler: Callable[[ToolCallRequest], Awaitable[object]]) -> ToolMessage:
        """Calls a tool with `Turn.tool`."""
        call = request.tool_call

        async def work() -> object:
            if _UNREADABLE in call["args"]:
                raise CallError("failed", "The arguments were cut off, or are not JSON.")
            try:
                result = await handler(request)
            except GraphBubbleUp:
                _refuse("interrupt()", _USE_APPROVE)
            if not isinstance(result, ToolMessage):
                _refuse(f"the {type(result).__name__} that the tool {call['name']!r} returns", "return a text or a JSON value")
            if result.status == "error":
                raise CallError("failed", result.text.removeprefix(ERROR_PREFIX))
            if _NOT_RUN.fullmatch(result.text):
                raise TypeError(f"LangChain does not run {result.text}: let the tool return its value, and make its decorators async")
            return _storable(call["name"], result)

        outcome = await current_turn().tool(call["name"], json.dumps(call["args"], ensure_ascii=False), work)
        if isinstance(outcome, str):
            outcome = {"content": outcome, "status": "error" if outcome.startswith(ERROR_PREFIX) else "success"}
        return ToolMessage(**outcome, tool_call_id=call["id"], name=call["name"])


@dataclass
class _TokenStream:
    say: Say
    has_begun: bool = False


_running_stream: contextvars.ContextVar[_TokenStream] = contextvars.ContextVar("running_stream")
_said_by_id: contextvars.ContextVar[dict[str, str]] = contextvars.ContextVar("said_by_id")


class _TokenListener(AsyncCallbackHandler):
    """Says the tokens of the agent's own model, but not those of a model that a tool or a middleware calls."""

    run_inline = True
    raise_error = True

    async def on_llm_new_token(self, token: str, *, chunk: Any = None, **_: object) -> None:
        if stream := _running_stream.get(None):
            stream.has_begun = True
            await stream.say(token if chunk is None else chunk.message.text)


def _check(graph: CompiledStateGraph[Any, Any, Any, Any]) -> None:
    if "Durable.before_agent" not in graph.nodes:
        raise unsupported("a graph without Durable", "make it with create_agent(..., middleware=[Durable()])")
    if graph.checkpointer:
        raise unsupported("a checkpointer", "leave it out, since steps and the conversation replace it")
    if "HumanInTheLoopMiddleware.after_model" in graph.nodes:
        raise unsupported("HumanInTheLoopMiddleware", _USE_APPROVE)
    if "SummarizationMiddleware.before_model" in graph.nodes:
        raise unsupported("SummarizationMiddleware", "limit the history with the agent's recall")
    if graph.interrupt_before_nodes or graph.interrupt_after_nodes:
        raise unsupported("interrupt_before or interrupt_after", _USE_APPROVE)


def _refuse(what: str, advice: str) -> NoReturn:
    current_turn()._run.refuse(what, advice)


def _storable(tool: str, result: ToolMessage) -> dict[str, object]:
    """Leaves out an artifact that would put the step at risk, so that the model still gets the content."""
    value = {"content": result.content, "artifact": result.artifact}
    if result.artifact is not None:
        try:
            encoded = encode_step(tool, value)
            if len(encoded.data) > RECORD_BYTES and fits_record({"content": result.content}):
                raise CallError("too-large", f"with it, the result of {tool!r} has more than {RECORD_BYTES} bytes")
        except CallError as error:
            _log.warning("the artifact of a tool is left out: %s", error.message)
            del value["artifact"]
    return value


def _finish_reason(answer: AIMessage) -> str:
    return next((str(reason).lower() for key in _FINISH_KEYS if (reason := answer.response_metadata.get(key))), "")


def _mark_unreadable_calls(answer: AIMessage) -> AIMessage:
    """Lets each call with broken arguments end in an error.

    LangChain completes JSON that the token limit has cut, so an amount of 48 could become 4. It gives other broken calls no result,
    and providers would then refuse the whole conversation.
    """
    whole, broken = list(answer.tool_calls), list(answer.invalid_tool_calls)
    if whole and _finish_reason(answer) in _TOKEN_LIMITS:
        broken.append(whole.pop())
    marked = [{"name": call["name"] or "", "id": call["id"], "args": {_UNREADABLE: call["args"]}} for call in broken]
    return answer.model_copy(update={"tool_calls": whole + marked, "invalid_tool_calls": []})


def _require_as_said(messages: list[BaseMessage]) -> None:
    said = _said_by_id.get()
    if any(message.id in said and message.text != said[message.id] for message in messages):
        _refuse("a middleware that rewrites the model's text", "followers have already seen it, so filter what the model gets instead")


async def _say_ending(turn: Turn, last: BaseMessage) -> None:
    """Says a last message that the model has not written, as that of a middleware or of a tool with ``return_direct``."""
    turn._require_intact()  # a middleware may have made that message of the model's error
    if not isinstance(last, HumanMessage) and last.id not in _said_by_id.get():
        await turn.model(lambda say: say(last.text))

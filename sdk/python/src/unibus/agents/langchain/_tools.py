"""One call of a tool of LangChain as a step."""

from __future__ import annotations

import functools
import json
import logging
import re
from collections.abc import Awaitable, Callable
from typing import Any

from langchain.agents.middleware import ToolCallRequest
from langchain_core.messages import ToolMessage, convert_to_messages, message_to_dict, messages_from_dict
from langchain_core.tools import StructuredTool, Tool
from langgraph.errors import GraphBubbleUp
from langgraph.types import Command

from ..._contents import RECORD_BYTES
from ..._errors import CallError
from ..._step_values import encode_step, fits_record
from .._scopes import CallScope
from .._threads import on_own_thread
from .._tool_calls import ERROR_PREFIX, Failure
from .._tool_tries import running_try
from ._graphs import USE_APPROVE
from ._listener import ToolWatch, tool_watch
from ._messages import as_json
from ._models import UNREADABLE

_log = logging.getLogger("unibus")

_NOT_RUN = re.compile(r"<(coroutine|generator|async_generator) object \S+ at 0x\w+>")  # LangChain passes on only this text


async def call_tool(scope: CallScope, request: ToolCallRequest, handler: Callable[[ToolCallRequest], Awaitable[object]]) -> object:
    call = request.tool_call

    async def work() -> object:
        if UNREADABLE in call["args"]:
            raise CallError("failed", "The arguments were cut off, or are not JSON.")
        tool_watch.set(watch := ToolWatch(running_try.get()))
        watch.call.repeats_declines = True
        try:
            result = await handler(_with_own_thread(request))
        except GraphBubbleUp:
            scope.run.refuse("interrupt()", USE_APPROVE)
        except NotImplementedError as error:
            if "awrap_tool_call" in str(error):  # the model could do nothing about it
                scope.run.refuse("a middleware whose wrap_tool_call is not async", "give it an async function as awrap_tool_call")
            raise
        if watch.call.decline and (watch.has_ended_declined or getattr(result, "status", "") == "error"):
            raise watch.call.decline  # whatever a middleware has made of it, the model must not try again
        if isinstance(result, Command):
            return {"command": _storable_command(scope, request, result)}
        if not isinstance(result, ToolMessage):
            scope.run.refuse(f"the {type(result).__name__} that the tool {call['name']!r} returns", "return a text or a JSON value")
        if result.status == "error":
            return Failure({"content": result.content, "status": "error"})
        if _NOT_RUN.fullmatch(result.text):
            raise TypeError(f"LangChain does not run {result.text}: let the tool return its value, and make its decorators async")
        return _storable(call["name"], result)

    outcome = await scope.tool(call["name"], json.dumps(call["args"], ensure_ascii=False), work)
    if isinstance(outcome, str):
        outcome = {"content": outcome, "status": "error" if outcome.startswith(ERROR_PREFIX) else "success"}
    if "command" in outcome:
        return _command(request, outcome["command"])
    return ToolMessage(**outcome, tool_call_id=call["id"], name=call["name"])


def _with_own_thread(request: ToolCallRequest) -> ToolCallRequest:
    """Gives a plain function a thread on which it may wait for a person."""
    tool = request.tool
    if type(tool) not in (StructuredTool, Tool) or tool.coroutine or not (function := tool.func):  # a subclass may have its own _run
        return request

    @functools.wraps(function)
    async def run(*args: object, **kwargs: object) -> object:
        return await on_own_thread(functools.partial(function, *args, **kwargs))

    return request.override(tool=tool.model_copy(update={"coroutine": run}))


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


def _storable_command(scope: CallScope, request: ToolCallRequest, command: Command) -> dict[str, object]:
    """Stores each message that the state already has by its place, since the ids of messages differ in a replay."""
    name, update = request.tool_call["name"], command.update or {}
    goto = command.goto if isinstance(command.goto, list | tuple) else [command.goto]
    if command.resume is not None or not isinstance(update, dict) or not all(isinstance(node, str) for node in goto):
        scope.run.refuse(f"this Command of the tool {name!r}", "give it only a dict as update, and the names of nodes as goto")
    values = {key: value for key, value in update.items() if key != "messages"}
    stored = as_json(values)
    for key in values:
        if stored[key] != values[key]:
            _log.warning("the tool %r updates the state %r, which a turn stores as JSON: later code gets it without its class", name, key)
    places = {message.id: place for place, message in enumerate(request.state["messages"])}
    messages = [
        place if (place := places.get(message.id)) is not None and message == request.state["messages"][place] else message_to_dict(message)
        for message in convert_to_messages(update.get("messages", []))
    ]
    return {"values": stored, "messages": messages, "goto": list(goto), "graph": command.graph}


def _command(request: ToolCallRequest, stored: dict[str, Any]) -> Command:
    known = request.state["messages"]
    messages = [known[each] if isinstance(each, int) else messages_from_dict([each])[0] for each in stored["messages"]]
    goto = stored["goto"][0] if len(stored["goto"]) == 1 else stored["goto"]
    return Command(update={**stored["values"], "messages": messages}, goto=goto, graph=stored["graph"])

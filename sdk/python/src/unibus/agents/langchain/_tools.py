"""One call of a tool of LangChain as a step."""

from __future__ import annotations

import functools
import json
import logging
import re
from collections.abc import Awaitable, Callable
from typing import Any

from langchain.agents.middleware import ToolCallRequest
from langchain_core.messages import ToolMessage, messages_from_dict
from langchain_core.tools import StructuredTool, Tool
from langgraph.errors import GraphBubbleUp
from langgraph.types import Command

from ..._errors import CallError, PermanentError
from ..._failures import chosen_error, describe, exc_info_of, is_failure
from ..._job_labels import label_of
from .._run import unsupported
from .._scopes import CallScope
from .._threads import on_own_thread
from .._tool_calls import ERROR_PREFIX, Failure, LostResult
from .._tool_tries import running_try
from ._graphs import USE_APPROVE
from ._listener import ToolWatch, tool_watch
from ._models import UNREADABLE
from ._values import Values

_log = logging.getLogger("unibus")

_NOT_RUN = re.compile(r"<(coroutine|generator|async_generator) object \S+ at 0x\w+>")  # LangChain passes on only this text
_FAILED = "tool-failed"


async def call_tool(scope: CallScope, request: ToolCallRequest, handler: Callable[[ToolCallRequest], Awaitable[object]]) -> object:
    call, values = request.tool_call, Values(request.state["messages"])

    async def work() -> object:
        if UNREADABLE in call["args"]:
            raise CallError("failed", "The arguments were cut off, or are not JSON.")
        tool_watch.set(watch := ToolWatch(running_try.get()))
        try:
            result = await handler(_with_own_thread(request))
        except GraphBubbleUp:
            scope.run.refuse("interrupt()", USE_APPROVE)
        except BaseException as error:
            return _ending_of(scope, call["name"], error)
        if watch.call.decline and (watch.has_ended_declined or getattr(result, "status", "") == "error"):
            raise watch.call.decline  # whatever a middleware has made of it, the model must not try again
        return _storable(values, result)

    outcome = await scope.tool(call["name"], json.dumps(call["args"], ensure_ascii=False), work)
    if isinstance(outcome, str):
        outcome = {"content": outcome, "status": "error" if outcome.startswith(ERROR_PREFIX) else "success"}
    if "raised" in outcome:
        raise PermanentError(_FAILED, outcome["raised"])
    if "command" in outcome:
        return _command(request, outcome["command"])
    if "update" in outcome:
        return values.thaw(outcome["update"])
    return ToolMessage(**values.thaw(outcome), tool_call_id=call["id"], name=call["name"])


def _ending_of(scope: CallScope, tool: str, error: BaseException) -> Failure:
    """Returns the value by which an exception ends the agent, as in LangChain alone. Raises an error that is meant for the model."""
    if isinstance(error, NotImplementedError) and "awrap_tool_call" in str(error):
        scope.run.refuse("a middleware whose wrap_tool_call is not async", "give it an async function as awrap_tool_call")
    if isinstance(error, PermanentError) and error.code == _FAILED:  # of an inner agent
        return Failure({"raised": error.message})
    if not is_failure(error) or scope.run.has_failed or isinstance(error, CallError) or chosen_error(error):
        raise error
    _log.error("the tool %r of %s has failed", tool, label_of(scope.run.job), exc_info=exc_info_of(error))
    advice = "see the worker's log, and raise a PermanentError if the model should go on"
    return Failure({"raised": f"the tool {tool!r} has raised {describe(error, details=False, places=False)}: {advice}"})


def _with_own_thread(request: ToolCallRequest) -> ToolCallRequest:
    """Gives a plain function a thread on which it may wait for a person."""
    tool = request.tool
    if type(tool) not in (StructuredTool, Tool) or tool.coroutine or not (function := tool.func):  # a subclass may have its own _run
        return request

    @functools.wraps(function)
    async def run(*args: object, **kwargs: object) -> object:
        return await on_own_thread(functools.partial(function, *args, **kwargs))

    return request.override(tool=tool.model_copy(update={"coroutine": run}))


def _storable(values: Values, result: object) -> object:
    if isinstance(result, ToolMessage) and result.status == "error":
        return Failure({"content": result.content, "status": "error"})
    if isinstance(result, ToolMessage) and _NOT_RUN.fullmatch(result.text):
        raise TypeError(f"LangChain does not run {result.text}: let the tool return its value, and make its decorators async")
    try:
        if isinstance(result, ToolMessage):
            return {"content": result.content, "artifact": values.freeze(result.artifact)}
        return {"update": values.freeze(result)}
    except Exception as error:  # as a failure of the tool, it would make the model call that again
        what = f"an artifact or an update whose conversion raises {type(error).__name__}"
        refusal = error if isinstance(error, PermanentError) else unsupported(what, "return plain values without cycles")
        return LostResult(refusal, {"content": result.content}) if isinstance(result, ToolMessage) else LostResult(refusal)


def _command(request: ToolCallRequest, stored: dict[str, Any]) -> Command:
    """Reads a command as 0.7.0 has stored it."""
    known = request.state["messages"]
    messages = [known[each] if isinstance(each, int) else messages_from_dict([each])[0] for each in stored["messages"]]
    goto = stored["goto"][0] if len(stored["goto"]) == 1 else stored["goto"]
    return Command(update={**stored["values"], "messages": messages}, goto=goto, graph=stored["graph"])

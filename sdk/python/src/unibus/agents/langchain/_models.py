"""One call of LangChain's model as a step."""

from __future__ import annotations

import contextlib
import contextvars
import inspect
import json
from collections.abc import Awaitable, Callable
from typing import Any

from langchain.agents.middleware import ModelRequest, ModelResponse
from langchain_core.messages import AIMessage, messages_from_dict, messages_to_dict
from pydantic import TypeAdapter

from ..._errors import PermanentError, RetryAfterError
from .._attachments import REFUSED_FILE
from .._model_calls import Speech
from .._model_errors import is_context_too_long, may_refuse_files, summary
from .._scopes import CallScope
from ._graphs import COMMANDS
from ._listener import ModelWatch, model_watch, said_by_id
from ._messages import as_json, has_files, without_files
from ._values import Values

UNREADABLE = "unreadable_arguments"

_FINISH_KEYS = ("finish_reason", "stop_reason", "stopReason", "done_reason", "status")  # each provider has its own
_TOKEN_LIMITS = ("length", "max_tokens", "incomplete")
_ABORTS = ("error", "abort", "aborted", "failed", "insufficient_system_resource")
_HIDE_TEXT = "followers have seen that text, so give the model the tag 'nostream', or set its disable_streaming"

Handler = Callable[[ModelRequest], Awaitable[ModelResponse]]

history_ids: contextvars.ContextVar[set[str]] = contextvars.ContextVar("history_ids")


def commands_of(handler: object) -> list[object]:
    """Returns the list from which LangChain takes the updates of the middleware after `Durable`."""
    commands: list[object] = inspect.getclosurevars(handler).nonlocals.get(COMMANDS, []) if inspect.isfunction(handler) else []
    return commands


async def call_model(scope: CallScope, request: ModelRequest, handler: Handler, commands: list[object]) -> ModelResponse:
    values = Values(request.state["messages"])

    async def work(say: Speech) -> object:
        response = await _respond(scope, request, handler, say)
        answer, *others = response.result
        if say.text != answer.text:
            was_replaced = (last := model_watch.get().answer) and say.text == last.text != ""
            await say.restart()
            if was_replaced:
                scope.run.refuse("a middleware that replaces the streamed text of the model", _HIDE_TEXT)
            await say(answer.text)
        messages, structured = messages_to_dict([_mark_unreadable_calls(answer), *others]), response.structured_response
        more: dict[str, object] = {"commands": values.freeze(commands)} if commands else {}
        if structured is not None:
            more |= {"type": type(structured).__name__, "value": _raw(request, response)}
        return {"messages": messages, **more} if more else messages

    stored = await scope.model(work)
    stored = {"messages": stored} if isinstance(stored, list) else stored
    messages = messages_from_dict(stored["messages"])
    commands[:] = values.thaw(stored.get("commands", []))
    if not scope.tool_key:
        said_by_id.get().update({message.id: message.text for message in messages if message.id})
    return ModelResponse(messages, _structured(request, stored["type"], stored["value"]) if "type" in stored else None)


async def _respond(scope: CallScope, request: ModelRequest, handler: Handler, say: Speech) -> ModelResponse:
    """Asks again with notes in place of the files of earlier turns, since a refused one would end its conversation for good."""
    messages, earlier = request.messages, set() if scope.tool_key else history_ids.get()
    while True:
        try:
            return await _whole_response(request.override(messages=messages), handler, say)
        except Exception as error:
            if not (any(map(has_files, messages)) and may_refuse_files(error)):
                raise
            if any(has_files(each) and each.id in earlier for each in messages):
                messages = [without_files(each, REFUSED_FILE) if each.id in earlier else each for each in messages]
            elif scope.tool_key or is_context_too_long(error):
                raise
            else:
                message = f"the model has refused a request with a file of this turn ({summary(error)}): send another file"
                raise PermanentError("model-refused", message) from error


async def _whole_response(request: ModelRequest, handler: Handler, say: Speech) -> ModelResponse:
    model_watch.set(watch := ModelWatch(say))
    try:
        response = await handler(request)
    except Exception:
        _require_whole(watch.answer, was_streamed=watch.has_tokens)  # half of a structured answer fails its validation
        raise
    # A middleware may have worded this error as an answer. Each later turn would then meet it again.
    error = watch.error
    if isinstance(error, Exception) and (is_context_too_long(error) or (any(map(has_files, request.messages)) and may_refuse_files(error))):
        raise error
    _require_whole(watch.answer, was_streamed=watch.has_tokens)
    _require_whole(response.result[0], was_streamed=False)
    return response


def _require_whole(answer: AIMessage | None, *, was_streamed: bool) -> None:
    if answer is None:
        return
    feedback = answer.response_metadata.get("prompt_feedback") or {}
    if (block := feedback.get("block_reason")) and "UNSPECIFIED" not in str(block):
        raise PermanentError("model-refused", f"the model has blocked the prompt as {block}: send another message")
    if (reason := _finish_reason(answer)) in _ABORTS:
        raise RetryAfterError("stream-broken", f"an answer with the finish reason {reason}", 0)
    if was_streamed and not reason:
        raise RetryAfterError(
            "stream-broken", "a stream without a finish reason: if the model never gives one, set its disable_streaming", 0
        )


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
    marked = [{"name": call["name"] or "", "id": call["id"], "args": {UNREADABLE: call["args"]}} for call in broken]
    return answer.model_copy(update={"tool_calls": whole + marked, "invalid_tool_calls": []})


def _raw(request: ModelRequest, response: ModelResponse) -> object:
    """Returns the JSON that validates to a structured answer. That is what the model wrote, unless a middleware has changed the answer."""
    answer, structured = response.result[0], response.structured_response
    written = [call["args"] for call in answer.tool_calls]
    with contextlib.suppress(ValueError):
        written.append(json.loads(answer.text))
    for value in *written, as_json(structured):
        with contextlib.suppress(ValueError):
            if _structured(request, type(structured).__name__, value) == structured:
                return value
    return written[-1] if written else as_json(structured)


def _structured(request: ModelRequest, type_name: str, value: Any) -> object:
    """Gives a stored answer its class again, which may be one of a union."""
    strategy = request.response_format
    schemas = [spec.schema for spec in getattr(strategy, "schema_specs", ())] or [getattr(strategy, "schema", None)]
    members = (member for schema in schemas for member in getattr(schema, "__args__", [schema]))
    schema = next((each for each in members if getattr(each, "__name__", None) == type_name), None)
    return value if schema is None else TypeAdapter(schema).validate_python(value)

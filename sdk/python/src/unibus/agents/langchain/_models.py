"""One call of LangChain's model as a step."""

from __future__ import annotations

import contextlib
import inspect
import json
import logging
from collections.abc import Awaitable, Callable
from typing import Any

from langchain.agents.middleware import ModelRequest, ModelResponse
from langchain_core.messages import AIMessage, HumanMessage, messages_from_dict, messages_to_dict
from pydantic import TypeAdapter

from ..._errors import PermanentError, RetryAfterError
from ..._job_labels import label_of
from .._attachments import REFUSED_FILE
from .._model_calls import Speech
from .._model_errors import is_context_too_long, may_refuse_files, summary
from .._scopes import CallScope
from ._listener import ModelWatch, model_watch, said_by_id
from ._messages import as_json, has_files, without_files

_log = logging.getLogger("unibus")

UNREADABLE = "unreadable_arguments"

_FINISH_KEYS = ("finish_reason", "stop_reason", "stopReason", "done_reason", "status")  # each provider has its own
_TOKEN_LIMITS = ("length", "max_tokens", "incomplete")
_ABORTS = ("error", "abort", "aborted", "failed", "insufficient_system_resource")
_REPLACED_TEXT = (
    "in %s, followers have seen a text that a middleware has then replaced: "
    "give a model whose text must stay hidden the tag 'nostream', or set its disable_streaming"
)
_LOST_UPDATE = (
    "in %s, a middleware after Durable() updates the state in wrap_model_call, and a replay loses that update: put it before Durable()"
)

Handler = Callable[[ModelRequest], Awaitable[ModelResponse]]


async def call_model(scope: CallScope, request: ModelRequest, handler: Handler) -> ModelResponse:
    async def work(say: Speech) -> object:
        response = await _respond(scope, request, handler, say)
        answer, *others = response.result
        if say.text != answer.text:
            if (last := model_watch.get().answer) and say.text == last.text != "":
                _log.warning(_REPLACED_TEXT, label_of(scope.run.job))
            await say.restart()
            await say(answer.text)
        if inspect.isfunction(handler) and inspect.getclosurevars(handler).nonlocals.get("accumulated_commands"):
            _log.warning(_LOST_UPDATE, label_of(scope.run.job))
        messages, structured = messages_to_dict([_mark_unreadable_calls(answer), *others]), response.structured_response
        return (
            messages if structured is None else {"messages": messages, "type": type(structured).__name__, "value": _raw(request, response)}
        )

    stored = await scope.model(work)
    messages = messages_from_dict(stored if isinstance(stored, list) else stored["messages"])
    if not scope.tool_key:
        said_by_id.get().update({message.id: message.text for message in messages if message.id})
    return ModelResponse(messages, None if isinstance(stored, list) else _structured(request, stored["type"], stored["value"]))


async def _respond(scope: CallScope, request: ModelRequest, handler: Handler, say: Speech) -> ModelResponse:
    """Asks again with notes in place of the files that the model may have refused: first those of the history, and then all."""
    messages, refusal = request.messages, ""
    while True:
        try:
            response = await _whole_response(request.override(messages=messages), handler, say)
        except Exception as error:
            if not (any(map(has_files, messages)) and may_refuse_files(error)):
                raise
            start = max((place for place, each in enumerate(messages) if isinstance(each, HumanMessage)), default=0)
            end = start if any(map(has_files, messages[:start])) else len(messages)
            messages, refusal = [*(without_files(each, REFUSED_FILE) for each in messages[:end]), *messages[end:]], summary(error)
            continue
        if refusal:
            _log.warning("the model of %s has refused files with %s, and has got notes in their place", label_of(scope.run.job), refusal)
        return response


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

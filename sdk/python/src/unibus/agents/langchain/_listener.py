"""Follows what LangChain does inside and outside the steps of a turn."""

from __future__ import annotations

import contextvars
from dataclasses import dataclass
from typing import Any

from langchain_core.callbacks import AsyncCallbackHandler

from .._model_calls import Speech
from .._scopes import running_scope
from .._tool_tries import ToolTry, running_try
from ._graphs import Differences

_UNSHOWN_TAGS = {"nostream", "langsmith:nostream"}


@dataclass
class ModelWatch:
    """The last request for an answer during one try of a step. A fallback or a retry makes several."""

    say: Speech
    run: object = None
    has_tokens: bool = False
    answer: Any = None
    error: BaseException | None = None


@dataclass
class ToolWatch:
    """One try of a tool's step, in which a middleware may call the tool several times."""

    call: ToolTry
    run: object = None
    has_ended_declined: bool = False


model_watch: contextvars.ContextVar[ModelWatch] = contextvars.ContextVar("model_watch")
tool_watch: contextvars.ContextVar[ToolWatch] = contextvars.ContextVar("tool_watch")
said_by_id: contextvars.ContextVar[dict[str, str]] = contextvars.ContextVar("said_by_id")


class Listener(AsyncCallbackHandler):
    """Says the tokens of the agent's own model, and notices the calls that no step stores."""

    run_inline = True
    raise_error = True

    def __init__(self, differences: Differences) -> None:
        self._differences = differences

    async def on_chat_model_start(self, *_: object, run_id: object, tags: Any = None, metadata: Any = None, **more: Any) -> None:
        if watch := model_watch.get(None):
            # A middleware that asks a model for itself, such as the selector of tools, wants structured output.
            if "ls_structured_output_format" not in more.get("options", {}) and _UNSHOWN_TAGS.isdisjoint(tags or ()):
                watch.run, watch.has_tokens, watch.answer, watch.error = run_id, False, None, None
        elif (scope := running_scope.get(None)) and scope.is_outside_steps:
            if scope.tool_key:
                running_try.get().has_repeatable_model = True
            else:
                self._tell_repeated("a model", metadata)

    async def on_llm_new_token(self, token: str, *, run_id: object, chunk: Any = None, **_: object) -> None:
        if watch := _watch_of(run_id):
            if not watch.has_tokens:
                watch.has_tokens = True
                await watch.say.restart()
            await watch.say(token if chunk is None else chunk.message.text)

    async def on_llm_end(self, response: Any, *, run_id: object, **_: object) -> None:
        if watch := _watch_of(run_id):
            watch.answer = response.generations[0][0].message

    async def on_llm_error(self, error: BaseException, *, run_id: object, **_: object) -> None:
        if watch := _watch_of(run_id):
            watch.error = error

    async def on_tool_start(self, serialized: dict[str, Any], *_: object, run_id: object, metadata: Any = None, **__: object) -> None:
        if watch := tool_watch.get(None):
            if watch.run is None:
                watch.run, watch.has_ended_declined, watch.call.repeats_declines = run_id, False, False
        elif (scope := running_scope.get(None)) and scope.is_outside_steps and not scope.tool_key:
            self._tell_repeated(f"the tool {serialized.get('name')!r}", metadata)

    async def on_tool_end(self, *_: object, run_id: object, **__: object) -> None:
        if (watch := tool_watch.get(None)) and watch.run == run_id:
            watch.run, watch.call.repeats_declines = None, True

    async def on_tool_error(self, error: BaseException, *, run_id: object, **_: object) -> None:
        if (watch := tool_watch.get(None)) and watch.run == run_id:
            watch.has_ended_declined = error is watch.call.decline
            watch.call.reuse_answers()
        await self.on_tool_end(run_id=run_id)

    def _tell_repeated(self, what: str, metadata: Any) -> None:
        node = (metadata or {}).get("langgraph_node")
        self._differences.tell(
            f"the node {node!r} calls {what} outside a step, so each replay repeats that: "
            "use current_turn().job.step, or an agent whose first middleware is Durable()"
        )


def _watch_of(run: object) -> ModelWatch | None:
    return watch if (watch := model_watch.get(None)) and watch.run == run else None

"""Follows what LangChain does inside and outside the steps of a turn."""

from __future__ import annotations

import contextvars
from dataclasses import dataclass
from typing import Any

from langchain_core.callbacks import AsyncCallbackHandler

from .._model_calls import Speech
from .._scopes import running_scope
from .._tool_tries import ToolTry
from ._graphs import is_stock_hook

STEP_MARK = "unibus_step"
"""The key in the metadata of a node that is a step."""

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

    async def on_chain_start(self, *_: object, name: str | None = None, metadata: Any = None, **__: object) -> None:
        """Notices the hooks and nodes of a graph that a tool or a node runs, since `replies` cannot make steps of those."""
        node, place = (metadata or {}).get("langgraph_node"), (metadata or {}).get("langgraph_checkpoint_ns", "")
        if node is None or name != node or not (scope := running_scope.get(None)) or not scope.is_outside_steps:
            return
        unstored = scope.run.unstored.setdefault(scope.run.innermost_step(), {})
        unstored.pop(place.rpartition("|")[0], None)  # that node has turned out to be a graph
        if metadata.get(STEP_MARK) != node and node not in ("model", "tools", "__start__") and not is_stock_hook(node):
            unstored[place] = f"the node {node!r}"

    async def on_chat_model_start(self, *_: object, run_id: object, tags: Any = None, metadata: Any = None, **more: Any) -> None:
        if watch := model_watch.get(None):
            # A middleware that asks a model for itself, such as the selector of tools, wants structured output.
            if "ls_structured_output_format" not in more.get("options", {}) and _UNSHOWN_TAGS.isdisjoint(tags or ()):
                watch.run, watch.has_tokens, watch.answer, watch.error = run_id, False, None, None
        else:
            _on_unstored("a call of a model", metadata)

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
            if watch.call.decline and watch.run is None:  # a middleware tries again, and the tool might not ask this time
                raise watch.call.decline
            if watch.run is None:
                watch.run = run_id
        else:
            _on_unstored(f"a call of the tool {serialized.get('name')!r}", metadata)

    async def on_tool_end(self, *_: object, run_id: object, **__: object) -> None:
        if (watch := tool_watch.get(None)) and watch.run == run_id:
            watch.run = None

    async def on_tool_error(self, error: BaseException, *, run_id: object, **_: object) -> None:
        if (watch := tool_watch.get(None)) and watch.run == run_id:
            watch.has_ended_declined = error is watch.call.decline
            watch.call.reuse_answers()
        await self.on_tool_end(run_id=run_id)


def _on_unstored(what: str, metadata: Any) -> None:
    """Refuses a call that each replay would repeat. Inside a step, that holds only if the step goes on to ask."""
    if (scope := running_scope.get(None)) and scope.is_outside_steps:
        if not (step := scope.run.innermost_step()):
            node = (metadata or {}).get("langgraph_node")
            scope.run.refuse(f"{what} outside a step, as at the node {node!r}", "make it in a node, and let the edges only read the state")
        scope.run.unstored.setdefault(step, {})[what] = f"{what} outside a step"


def _watch_of(run: object) -> ModelWatch | None:
    return watch if (watch := model_watch.get(None)) and watch.run == run else None

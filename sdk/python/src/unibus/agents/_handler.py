"""Makes a job's handler of a function that replies to one message."""

from __future__ import annotations

import json
import logging
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass
from typing import Literal

from .. import _wire
from .._attempts import IncomingJob, JobHandler
from .._conversations import turn_info
from .._data import Content
from .._errors import PermanentError
from .._job_labels import label_of
from .._turn_host import AGENT_MARK
from ._attachments import text_of
from ._notes import MAX_BYTES, TurnNotes, encode_messages
from ._prompts import retell
from ._run import TurnRun
from ._scopes import CallScope, running_scope
from ._turn import Turn, running_turn

_log = logging.getLogger("unibus")

_LEAST_UNTOLD_BYTES = 8000  # which the gateway allows at any recall
_OTHER_FORMAT = (
    "%s gets only notes on the earlier turns of the format %r, since its reply has the format %r: "
    "if you have wrapped replies(...) in a function, give it to agent() as it is"
)
_EMPTY = "the turn has ended without any text for the user: a plain loop must pass the model's text to say()"

STRUCTURED_STEP = "structured answer of the turn"
"""The step whose value, if there is one, is the job's result as JSON."""


class _DefaultRecall(int):
    """Tells the default from the same number that a user has given."""


_RECALL = _DefaultRecall(200_000)


@dataclass(frozen=True)
class FrameworkReply:
    """A reply whose messages only its own framework can read."""

    format: str
    reply: Callable[[Turn], Awaitable[Sequence[object]]]

    async def __call__(self, turn: Turn) -> Sequence[object]:
        return await self.reply(turn)


def agent(
    reply: Callable[[Turn], Awaitable[Sequence[object] | None]],
    *,
    keep: float = 30 * 86_400,
    recall: int = _RECALL,
    when_full: Literal["fail", "drop-oldest"] = "fail",
) -> JobHandler:
    """Makes a handler for `Room.work`. Each job is one turn, and the jobs of one group are a conversation.

    The job's result is the last text that the model has said, or the structured answer of a framework as JSON.
    A turn that has said nothing fails as ``empty-answer``.

    Args:
        reply: Takes a `Turn`, and returns the turn's new messages as a list of JSON values. Later turns get them as their history.
        keep: The seconds for which a conversation stays after its last turn; 30 days by default.
        recall: The most bytes of `Turn.history`, up to 8 MiB. With a number of your own, the history has all the latest turns that fit.
            By default, a full history drops up to half of them at once, so that it keeps its beginning for a provider's cache.
        when_full: What a new turn does once conversations take half of the queue. It fails as ``conversations-full``, or drops the
            conversations that have been idle longest.
    """
    if not callable(reply):
        raise TypeError(f"an agent needs a function that takes a Turn, not a {type(reply).__name__}: for LangChain, give replies(...)")
    if not (isinstance(recall, int) and 0 <= recall <= MAX_BYTES):
        raise ValueError(f"recall is a whole number of bytes from 0 to {MAX_BYTES}, not {recall!r}")
    if when_full not in ("fail", "drop-oldest"):
        raise ValueError(f"when_full is 'fail' or 'drop-oldest', not {when_full!r}")
    terms = {
        "format": reply.format if isinstance(reply, FrameworkReply) else "plain",
        "keep_ms": _wire.millis(keep),
        "recall_bytes": recall,
        "drop_oldest": when_full == "drop-oldest",
        "keep_beginning": recall is _RECALL,
    }

    most_bytes = recall * 3 // 4 if recall is _RECALL else recall  # leaves space for earlier turns

    async def handle(job: IncomingJob) -> str | Content:
        run = TurnRun(job)
        begun = await run.request("turns.begin", {"input": text_of(job), **terms})
        stored, earlier = turn_info(begun["turn"]), [turn_info(each) for each in begun["untold"]]
        untold = retell(earlier)
        if other := next((each.format for each in earlier if each.format != stored.format), None):
            _log.warning(_OTHER_FORMAT, label_of(job), other, stored.format)
        async with TurnNotes(run, stored, lower_recall=_lower_recall(begun["history"], untold)) as notes:
            if stored.state != "finished":
                running_scope.set(calls := CallScope(run, notes))
                running_turn.set(turn := Turn(calls, begun.get("group"), json.loads(begun["history"]), untold, most_bytes))
                messages = await reply(turn)
                calls.require_intact()
                encoded = encode_messages(messages)
                if not notes.last_text:
                    raise PermanentError("empty-answer", _EMPTY)
                await job.step("finish turn", lambda: notes.finish(encoded))
        structured = await run.stored_text(STRUCTURED_STEP)
        return notes.last_text if structured is None else Content(structured.encode(), "application/json")

    vars(handle)[AGENT_MARK] = True
    return handle


def _lower_recall(history: str, untold: str) -> int | None:
    """Returns the recall to try if this memory is too long for the model, or `None` if it cannot shrink."""
    if history != "[]":
        return len(history.encode()) // 2
    return 0 if len(untold.encode()) > _LEAST_UNTOLD_BYTES else None

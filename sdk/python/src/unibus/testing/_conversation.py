"""A conversation in memory."""

from __future__ import annotations

import asyncio
import json
from dataclasses import dataclass, field
from datetime import datetime, timezone

from .._conversations import Conversation
from .._data import json_content
from .._errors import UnibusError
from .._turn_host import TurnHost
from .._wire import Json

_ARGUMENTS_LENGTH = 500
_LEFT_OUT = "(This message is left out.)"


class FakeConversation(Conversation):
    """The memory that several `FakeJob` objects share, as the jobs of one group do. It never expires, and is never full."""

    def __init__(self, group: str = "test") -> None:
        self._turns = FakeTurns(group)
        super().__init__(self._turns.request, group, None)


@dataclass
class _FakeTurn:
    job: str
    input: str
    format: str
    begun_at: str
    state: str = "open"
    is_refused: bool = False
    lowered_recall: int | None = None
    said: dict[int, str] = field(default_factory=dict)
    calls: dict[str, Json] = field(default_factory=dict)
    messages: str | None = None

    def note(self, note: Json) -> None:
        self.lowered_recall = note.get("recall_bytes", self.lowered_recall)
        if said := note.get("said"):
            self.said[said["number"]] = said["text"]
        if call := note.get("call"):
            noted = self.calls.setdefault(call["key"], {"after": max(self.said, default=0)})
            noted.update(call, arguments=call["arguments"][:_ARGUMENTS_LENGTH])

    def wire(self, *, with_messages: bool = False) -> Json:
        return {
            "job": self.job,
            "service": "test",
            "format": self.format,
            "state": self.state,
            "begun_at": self.begun_at,
            "input": self.input,
            "said": [{"number": number, "text": text} for number, text in self.said.items()],
            "text": "\n\n".join(self.said.values()),
            "calls": list(self.calls.values()),
            **({"messages": self.messages} if with_messages and self.messages else {}),
        }


class FakeTurns:
    """Answers the gateway's requests for one conversation."""

    def __init__(self, group: str | None) -> None:
        self.host = TurnHost(self.request, pause=lambda _: asyncio.sleep(0))
        self._group = group
        self._by_job: dict[str, _FakeTurn] = {}
        self._deleted: set[str] = set()

    async def request(self, method: str, params: Json) -> Json:
        if params.get("id") in self._deleted:
            raise UnibusError("conversation-deleted", "the conversation was deleted during this turn: send the message again")
        match method:
            case "turns.begin":
                return self._begin(params)
            case "turns.note":
                self._by_job[params["id"]].note(params)
            case "turns.finish":
                turn = self._by_job[params["id"]]
                turn.state, turn.messages = "finished", params.get("messages")
            case "conversations.turns":
                return {"turns": [each.wire(with_messages=True) for each in self._by_job.values()]}
            case "conversations.delete":
                deleted, self._by_job = self._by_job, {}
                self._deleted.update(deleted)
                return {"changed": bool(deleted)}
        return {}

    def on_run_ended(self, id: str, error: Exception | None) -> None:
        if (turn := self._by_job.get(id)) and turn.state == "open":
            turn.state, turn.is_refused = "interrupted", error is not None and getattr(error, "code", "") != "model-unavailable"

    def _begin(self, params: Json) -> Json:
        new = _FakeTurn(params["id"], params["input"], params["format"], datetime.now(timezone.utc).isoformat())
        turn = self._by_job.setdefault(new.job, new)
        *earlier, latest = self._by_job.values()
        if turn.state != "finished":
            if turn is not latest:
                raise UnibusError("turn-superseded", "the conversation has gone on since this turn: send the message again")
            turn.state, turn.is_refused = "open", False
        recall = params["recall_bytes"] if turn.lowered_recall is None else turn.lowered_recall
        remembered = _recall(earlier if params["keep_ms"] else [], turn.format, recall, params["keep_beginning"])
        return {"turn": turn.wire(), "group": self._group, **remembered}


def _recall(earlier: list[_FakeTurn], format: str, recall: int, keeps_beginning: bool) -> Json:
    """Chooses turns as Java's TurnRecall does, but does not shorten the untold ones."""
    chosen: list[tuple[int, int, str]] = []  # the number of a turn, the bytes from it on, and its messages
    untold: list[Json] = []
    used_bytes = 0
    for number, turn in reversed(list(enumerate(earlier, 1))):
        if turn.messages and turn.format == format and (size := len(turn.messages.encode())) <= recall:
            used_bytes += size
            if used_bytes > recall:
                break
            chosen.append((number, used_bytes, turn.messages))
        elif used_bytes == 0 and not turn.is_refused:
            untold.insert(0, turn.wire())
        elif used_bytes == 0 and turn.calls:
            untold.insert(0, turn.wire() | {"input": _LEFT_OUT, "said": [], "text": ""})
    starts = [number for number, size, _ in chosen if keeps_beginning and used_bytes > recall and size >= recall // 2]
    start = max(starts, key=lambda number: number & -number, default=0)
    history = [message for number, _, messages in reversed(chosen) if number >= start for message in json.loads(messages)]
    return {"history": json_content(history).text, "untold": untold}

"""The conversations that the agents of a queue have stored."""

from __future__ import annotations

import json
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, Literal

from . import _wire
from ._files import RoomRequest
from ._wire import Json

CallState = Literal["begun", "asking", "approved", "failed", "done"]
"""A call only moves to the right, so a replay cannot take back what an earlier run has noted."""


@dataclass(frozen=True, slots=True, kw_only=True)
class ConversationInfo:
    """The conversation of one group with one service. `bytes` is its size in the queue."""

    group: str
    service: str
    turns: int
    bytes: int
    updated_at: datetime
    expires_at: datetime


@dataclass(frozen=True, slots=True, kw_only=True)
class ToolCallInfo:
    """What a turn has noted of one call of a tool."""

    key: str
    """The name of its step, and of its first question."""
    tool: str
    arguments: str
    """The first 500 characters of what the model wrote."""
    state: CallState
    """``begun``, ``asking``, ``approved``, ``failed`` or ``done``."""
    after: int
    """The number of the last text in `TurnInfo.said` before this call, or 0."""


@dataclass(frozen=True, slots=True, kw_only=True)
class TurnInfo:
    """One message to an agent, and what the agent has said and done in reply."""

    job: str
    service: str
    state: Literal["open", "finished", "interrupted"]
    begun_at: datetime
    input: str
    text: str
    """All that the agent has said, with blank lines between its texts."""
    said: dict[int, str] = field(hash=False)
    """The same texts, by the number of the model's call."""
    calls: tuple[ToolCallInfo, ...]
    format: str
    """Names who has written the messages: ``plain``, ``langchain`` or ``ai-sdk``."""
    messages: list[Any] | None = field(hash=False, repr=False)
    """What the agent's ``reply`` has returned, if that is stored."""


class Conversation:
    """The turns of one group, from `Room.conversation`."""

    def __init__(self, request: RoomRequest, group: str, service: str | None) -> None:
        self.group: str = group
        self._request = request
        self._address = {"group": group, "service": service}

    async def turns(self) -> list[TurnInfo]:
        """Reads all turns, oldest first."""
        found = await _read_pages(lambda after: self._request("conversations.turns", {**self._address, "after": after}), "turns")
        return [turn_info(each) for each in found]

    async def delete(self) -> bool:
        """Deletes all turns and hides their jobs. Returns false if there are none.

        An open turn is cancelled, or fails as ``conversation-deleted``.
        """
        return bool((await self._request("conversations.delete", self._address))["changed"])


async def list_conversations(request: RoomRequest) -> list[ConversationInfo]:
    found = await _read_pages(lambda after: request("conversations.list", {"after": after}), "conversations")
    return sorted(map(_conversation_info, found), key=lambda each: each.updated_at, reverse=True)


async def _read_pages(read_after: Callable[[str | None], Awaitable[Json]], key: str) -> list[Json]:
    pages = [await read_after(None)]
    while "next" in pages[-1]:
        pages.append(await read_after(pages[-1]["next"]))
    return [each for page in pages for each in page[key]]


def _conversation_info(wire: Json) -> ConversationInfo:
    return ConversationInfo(
        group=wire["group"],
        service=wire["service"],
        turns=wire["turns"],
        bytes=wire["bytes"],
        updated_at=_wire.time(wire["updated_at"]),
        expires_at=_wire.time(wire["expires_at"]),
    )


def turn_info(wire: Json) -> TurnInfo:
    return TurnInfo(
        job=wire["job"],
        service=wire["service"],
        state=wire["state"],
        begun_at=_wire.time(wire["begun_at"]),
        input=wire["input"],
        text=wire["text"],
        said={each["number"]: each["text"] for each in wire["said"]},
        calls=tuple(map(_call_info, wire["calls"])),
        format=wire["format"],
        messages=json.loads(wire["messages"]) if "messages" in wire else None,
    )


def _call_info(wire: Json) -> ToolCallInfo:
    return ToolCallInfo(key=wire["key"], tool=wire["tool"], arguments=wire["arguments"], state=wire["state"], after=wire["after"])

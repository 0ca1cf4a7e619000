"""A server for OpenAI's streamed chat completions. The last word of the user's message names its script."""

import asyncio
import contextlib
import json
import math
import time
import uuid
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any

Json = dict[str, Any]


@dataclass
class Call:
    tool: str
    arguments: str
    id: str | None = None
    """By default, a repeated request gets a new id, as from a real model."""


@dataclass
class Reply:
    text: str = ""
    calls: Sequence[Call] = ()
    finish_reason: str | None = None
    busy_seconds: float = 0
    """For so long after the first request, the status is 429."""
    window_bytes: float = math.inf
    breaks_once: bool = False
    second_half: asyncio.Event | None = None
    """Holds the stream in the middle of the text."""
    streams: int = field(default=0, init=False)
    first_asked: float | None = field(default=None, init=False)


@dataclass
class Script:
    """The replies of one turn, and the messages of each request for them."""

    name: str
    replies: Sequence[Reply]
    requests: list[list[Json]] = field(default_factory=list)


def text_of(message: Json) -> str:
    content = message.get("content") or ""
    return content if isinstance(content, str) else "".join(part["text"] for part in content)


class ScriptedModel:
    def __init__(self) -> None:
        self._scripts: dict[str, Script] = {}

    async def __aenter__(self) -> "ScriptedModel":
        self._server = await asyncio.start_server(self._serve, "127.0.0.1", 0)
        self.url = f"http://127.0.0.1:{self._server.sockets[0].getsockname()[1]}/v1"
        return self

    async def __aexit__(self, *_: object) -> None:
        self._server.close()

    def add(self, replies: Sequence[Reply]) -> Script:
        name = f"script-{len(self._scripts)}"
        self._scripts[name] = Script(name, replies)
        return self._scripts[name]

    async def _serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.closing(writer), contextlib.suppress(ConnectionError, asyncio.IncompleteReadError, asyncio.CancelledError):
            head = (await reader.readuntil(b"\r\n\r\n")).lower()
            body = await reader.readexactly(int(head.partition(b"content-length:")[2].split()[0]))
            await self._respond(body, _Response(writer))
            await writer.drain()

    async def _respond(self, body: bytes, response: "_Response") -> None:
        messages = json.loads(body)["messages"]
        reply = self._reply_to(messages)
        reply.first_asked = reply.first_asked or time.monotonic()
        if sum(len(each.get("tool_calls") or ()) for each in messages) != sum(each["role"] == "tool" for each in messages):
            response.refuse(400, "invalid_value", "Each call of a tool needs one result.")
        elif len(body) > reply.window_bytes:
            response.refuse(400, "context_length_exceeded", "The messages exceed the maximum context length.")
        elif time.monotonic() < reply.first_asked + reply.busy_seconds:
            response.refuse(429, "rate_limit_exceeded", "Too many requests.")
        else:
            await response.stream(reply)

    def _reply_to(self, messages: list[Json]) -> Reply:
        start = max(index for index, each in enumerate(messages) if each["role"] == "user")
        script = self._scripts[text_of(messages[start]).split()[-1]]
        script.requests.append(messages)
        return script.replies[sum(each["role"] == "assistant" for each in messages[start:])]


class _Response:
    """It has no length, so a broken stream looks whole to HTTP, as behind a proxy that gives up."""

    def __init__(self, writer: asyncio.StreamWriter) -> None:
        self._writer = writer
        self._id = uuid.uuid4().hex

    def refuse(self, status: int, code: str, message: str) -> None:
        self._begin(status, "application/json")
        self._writer.write(json.dumps({"error": {"code": code, "message": message}}).encode())

    async def stream(self, reply: Reply) -> None:
        middle = len(reply.text) // 2
        self._begin(200, "text/event-stream")
        self._send({"role": "assistant", "content": reply.text[:middle]})
        reply.streams += 1
        if reply.breaks_once and reply.streams == 1:
            return
        if reply.second_half:
            await reply.second_half.wait()
        self._send({"content": reply.text[middle:]})
        for index, call in enumerate(reply.calls):
            id, function = call.id or f"call_{self._id}{index}", {"name": call.tool, "arguments": call.arguments}
            self._send({"tool_calls": [{"index": index, "id": id, "type": "function", "function": function}]})
        self._send({}, reply.finish_reason or ("tool_calls" if reply.calls else "stop"))
        self._writer.write(b"data: [DONE]\n\n")

    def _begin(self, status: int, type: str) -> None:
        self._writer.write(f"HTTP/1.1 {status} Scripted\r\nConnection: close\r\nContent-Type: {type}\r\n\r\n".encode())

    def _send(self, delta: Json, finish_reason: str | None = None) -> None:
        choice = {"index": 0, "delta": delta, "finish_reason": finish_reason}
        chunk = {"id": self._id, "object": "chat.completion.chunk", "created": 1, "model": "scripted", "choices": [choice]}
        self._writer.write(f"data: {json.dumps(chunk)}\n\n".encode())

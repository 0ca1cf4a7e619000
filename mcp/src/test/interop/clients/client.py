"""The official Python client, for McpClientsIT: client.py UNIBUS [OPTION...]

Prints "ready", and begins a long call at a line of input. Prints "progress" for each notice of that call.
"""

import asyncio
import os
import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

from mcp.client.stdio import stdio_client
from mcp.shared.session import ProgressFnT
from mcp.types import TextContent

from mcp import ClientSession, StdioServerParameters

STEPS = 12


@asynccontextmanager
async def connect(*words: str) -> AsyncIterator[ClientSession]:
    server = StdioServerParameters(command=sys.argv[1], args=["mcp", *words, *sys.argv[2:]], env=dict(os.environ))
    async with stdio_client(server) as streams, ClientSession(*streams) as session:
        assert (await session.initialize()).protocolVersion == "2025-11-25"
        yield session


async def use(session: ClientSession, name: str, progress: ProgressFnT | None = None, **arguments: object) -> Any:
    result = await session.call_tool(name, arguments, progress_callback=progress)
    assert not result.isError, result
    assert isinstance(result.content[0], TextContent)
    return result.structuredContent or result.content[0].text


async def tools_of(session: ClientSession) -> list[str]:
    return [tool.name for tool in (await session.list_tools()).tools]


async def call_long(everything: ClientSession) -> None:
    steps: list[float] = []

    async def noticed(progress: float, total: float | None, message: str | None) -> None:
        steps.append(progress)
        print("progress", flush=True)

    assert "completed" in await use(everything, "trigger-long-running-operation", noticed, duration=6, steps=STEPS)
    assert steps == list(range(1, STEPS + 1)), steps


async def wait_with_progress(rooms: ClientSession) -> None:
    seconds: list[float] = []

    async def noticed(progress: float, total: float | None, message: str | None) -> None:
        seconds.append(progress)

    await use(rooms, "read", noticed, room="queue", wait_seconds=3)
    assert seconds


async def use_rooms(rooms: ClientSession) -> None:
    assert sorted(room["room"] for room in (await use(rooms, "rooms"))["rooms"]) == ["queue", "team"]
    members = {member["name"]: member for member in (await use(rooms, "who", room="team"))["members"]}
    assert {"service": "shout", "takes": "calls"} in members["Owner"]["services"]

    await use(rooms, "send", room="team", text="from Python")
    heard: list[tuple[str, str]] = []
    cursor: dict[str, Any] = {}
    while ("Owner", "FROM PYTHON") not in heard:
        page = await use(rooms, "read", room="team", wait_seconds=30, **cursor)
        heard = [(message["sender"]["name"], message["untrusted"]["text"]) for message in page["messages"]]
        cursor = {"cursor": page["cursor"]}
        assert heard

    reply = await use(rooms, "call", room="team", service="shout", text="call")
    assert (reply["worker"]["name"], reply["untrusted"]["text"]) == ("Owner", "CALL")
    done = await use(rooms, "submit_job", room="queue", service="shout", text="job", wait_seconds=50)
    assert done["job"]["untrusted"]["text"] == "JOB"
    assert (await rooms.call_tool("read", {"room": "other"})).isError


async def main() -> None:
    async with (
        connect("connect", "team", "everything") as everything,
        connect("rooms", "--room", "team", "--room", "queue") as rooms,
    ):
        assert "echo" in await tools_of(everything)
        assert await use(everything, "echo", message="before") == "Echo: before"
        value_tools = ["list_values", "get_value", "put_value", "delete_value"]
        assert await tools_of(rooms) == ["rooms", "who", "send", "read", "call", "submit_job", *value_tools]
        await wait_with_progress(rooms)

        print("ready", flush=True)
        await asyncio.to_thread(sys.stdin.readline)
        await call_long(everything)
        assert await use(everything, "echo", message="after") == "Echo: after"
        await use_rooms(rooms)


asyncio.run(main())

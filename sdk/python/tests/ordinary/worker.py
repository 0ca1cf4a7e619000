"""The worker of OrdinaryHandlersIT, which also runs with released libraries. WorkerProcess.java describes its lines.

It runs as a script, since importing the package of the tests would put this tree's library before a released one.
"""

import asyncio
import inspect
import os
import sys
from pathlib import Path
from typing import Any

import handlers
from world import World

import unibus

HANDLERS = {
    name.replace("_", ""): handler
    for name, handler in inspect.getmembers(handlers, inspect.iscoroutinefunction)
    if not name.startswith("_")
}


async def work(bus: unibus.Bus, service: str, room: str, handler: str, slots: str, parks_at_once: str) -> unibus.Service:
    queue = await bus.room(room)
    world = World(queue, Path(service))
    options: dict[str, Any] = {"park_at_once": True} if parks_at_once == "true" else {}
    return await queue.work(service, lambda job: HANDLERS[handler](job, world), concurrency=int(slots), **options)


async def main() -> None:
    services: dict[str, unibus.Service] = {}
    lines = asyncio.StreamReader()
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(lines), sys.stdin)
    async with unibus.connect(executable=sys.argv[1]) as bus:
        print("ready", *HANDLERS, flush=True)
        async for line in lines:
            command, service, *arguments = line.decode().split()
            if command == "work":
                services[service] = await work(bus, service, *arguments)
            else:
                await services.pop(service).aclose()
            print("did", command, service, flush=True)
        os._exit(0)  # a handler that catches every error would keep the loop alive


if __name__ == "__main__":
    asyncio.run(main())

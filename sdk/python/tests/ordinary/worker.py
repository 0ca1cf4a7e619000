"""The worker of the judge, which also runs with released libraries. WorkerProcess.java describes its lines.

It runs as a script, since importing the package of the tests would put this tree's library before a released one.
"""

import asyncio
import importlib
import inspect
import os
import sys
from pathlib import Path

from world import World

import unibus

HANDLERS = {
    name.replace("_", ""): handler
    for name, handler in inspect.getmembers(importlib.import_module(sys.argv[2]), inspect.iscoroutinefunction)
    if not name.startswith("_")
}


async def handle(handler: str, job: unibus.IncomingJob, world: World) -> str:
    result = await HANDLERS[handler](job, world)
    for stop in range(1, int(job.headers.get("stops", 0)) + 1):
        await job.wait_for_signal(f"go {stop}")
        await job.step(f"stop {stop}", lambda: None)
    return "ok" if result is None else result


async def work(bus: unibus.Bus, service: str, room: str, handler: str, slots: str, parks_at_once: str) -> unibus.Service:
    queue = await bus.room(room)
    world = World(queue, Path(service))
    return await queue.work(service, lambda job: handle(handler, job, world), concurrency=int(slots), park_at_once=parks_at_once == "true")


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

"""Submits flows to the queue in its argument, and works on them. Each line of input is a number of flows, and is answered at their end."""

import asyncio
import sys
from collections.abc import Iterator

import unibus

CHILDREN = 9
FLOWS_AT_ONCE = 32
SLOTS = 64
BODY = "x" * 100


async def parent(job: unibus.IncomingJob) -> str:
    await job.step("plan", lambda: BODY)
    await job.emit(BODY)
    await job.join(await job.spawn_all("part", [unibus.JobRequest("child", BODY)] * CHILDREN))
    return BODY


async def child(job: unibus.IncomingJob) -> str:
    return job.text


async def submit(room: unibus.Room, flows: Iterator[int]) -> None:
    for _ in flows:
        await (await room.submit("parent", BODY)).result()


async def main() -> None:
    async with unibus.connect() as bus:
        room = await bus.room(sys.argv[1])
        await room.work("parent", parent)
        await room.work("child", child, concurrency=SLOTS)
        while line := await asyncio.to_thread(sys.stdin.readline):
            flows = iter(range(int(line)))
            await asyncio.gather(*(submit(room, flows) for _ in range(FLOWS_AT_ONCE)))
            print(0, flush=True)


asyncio.run(main())

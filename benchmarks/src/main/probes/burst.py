"""A caller or a worker of a burst of waiting calls. BurstBenchmark describes its arguments, input and output."""

import asyncio
import os
import sys
import time

import unibus


async def call(room: unibus.Room, count: int) -> None:
    await room.present()
    print("ready", flush=True)
    await asyncio.to_thread(sys.stdin.readline)
    texts = [f"{os.getpid()}-{number}" for number in range(count)]
    replies = await asyncio.gather(*(room.request("burst", text, wait=True, timeout=100) for text in texts))
    print(sum(reply.text == text for reply, text in zip(replies, texts, strict=True)), flush=True)


async def serve(room: unibus.Room, slots: int) -> None:
    seconds: list[float] = []

    async def handle(incoming: unibus.IncomingCall) -> str:
        text = await incoming.text()
        begin = time.perf_counter()
        await asyncio.sleep(0.05)
        seconds.append(time.perf_counter() - begin)
        return text

    await room.serve("burst", handle, concurrency=slots)
    print("ready", flush=True)
    await asyncio.to_thread(sys.stdin.readline)
    print(len(seconds), sum(seconds), flush=True)


async def main() -> None:
    name, role, number = sys.argv[1:]
    async with unibus.connect() as bus:
        await (call if role == "call" else serve)(await bus.room(name), int(number))


asyncio.run(main())

"""Makes calls with the Python library, in the room of its argument. GatewayBenchmark describes its input and output."""

import asyncio
import os
import sys
import time

import unibus

BODY = os.urandom(1024)


async def take_turn(room: unibus.Room, in_flight: int, millis: int) -> None:
    micros: list[float] = []
    begin = time.perf_counter()

    async def keep_calling() -> None:
        while (sent := time.perf_counter()) < begin + millis / 1e3:
            await room.request("echo", BODY)
            micros.append((time.perf_counter() - sent) * 1e6)

    await asyncio.gather(*(keep_calling() for _ in range(in_flight)))
    per_second = len(micros) / (time.perf_counter() - begin)
    micros.sort()
    print(per_second, micros[len(micros) // 2], micros[len(micros) * 99 // 100], flush=True)


async def main() -> None:
    print("loaded", flush=True)
    sys.stdin.readline()
    async with unibus.connect() as bus:
        room = await bus.room(sys.argv[1])
        await room.request("echo", BODY)
        print("answered", flush=True)
        while line := await asyncio.to_thread(sys.stdin.readline):
            await take_turn(room, *map(int, line.split()))


asyncio.run(main())

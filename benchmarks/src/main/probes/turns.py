"""An agent and its customers, for TurnBenchmark. Each queue is named by the number of its conversations."""

import asyncio
import statistics
import sys
import time

import unibus
from unibus.agents import Say, Turn, agent

MESSAGE = "x" * 6_000
RECALLED_TURNS = 33
LONG_CONVERSATIONS = [f"customer {number}" for number in range(10)]
TIMED_TURNS = 5


async def reply(turn: Turn) -> list[str]:
    async def model(say: Say) -> None:
        await say(f"{time.perf_counter()} {len(turn.history)}")

    await turn.model(model)
    return [MESSAGE]


async def filled_queue(bus: unibus.Bus, conversations: int) -> unibus.Room:
    queue = await bus.create_room(queue=True)
    await queue.work("support", agent(reply))
    short = [f"guest {number}" for number in range(conversations - len(LONG_CONVERSATIONS))]
    groups = LONG_CONVERSATIONS * RECALLED_TURNS + short
    for job in await queue.submit_all(unibus.JobRequest("support", "Hello", group=group) for group in groups):
        await job.result(timeout=120)
    if len(await queue.conversations()) != conversations:
        raise RuntimeError("A conversation is missing")
    return queue


async def millis_to_model(queue: unibus.Room, group: str) -> float:
    begin = time.perf_counter()
    job = await queue.submit("support", "Hello", group=group)
    called, recalled = (await job.result(timeout=60)).text.split()
    if int(recalled) != RECALLED_TURNS:
        raise RuntimeError(f"The history has {recalled} turns")
    return 1e3 * (float(called) - begin)


async def main() -> None:
    queues: dict[str, unibus.Room] = {}
    async with unibus.connect() as bus:
        print("ready", flush=True)
        while line := await asyncio.to_thread(sys.stdin.readline):
            command, size = line.split()
            if command == "fill":
                queues[size] = await filled_queue(bus, int(size))
                print(0, flush=True)
            else:
                times = [await millis_to_model(queues[size], group) for group in LONG_CONVERSATIONS * TIMED_TURNS]
                print(statistics.mean(times), flush=True)


asyncio.run(main())

"""Calls, serves, submits or works with the Python library. It connects at its first line, and answers each line with a number.

use jobs ROOM          chooses the room for the next lines
first ROOM             makes one call there, and answers the milliseconds since before connect()
serve                  begins to answer calls
call IN_FLIGHT MILLIS  makes calls of 1 KiB, and answers the replies a second
work SLOTS             begins to work on jobs
work-steps             begins to work on jobs with steps
steps STEPS            runs one job with that many steps
large JOBS             runs that many jobs of 256 KiB, one after the other
count IN_FLIGHT JOBS   submits that many jobs of 1 KiB, and answers the results a second
submit IN_FLIGHT JOBS  submits them without awaiting results, and answers the receipts a second. A further word is their group
"""

import asyncio
import functools
import itertools
import sys
import time
from collections.abc import Awaitable, Callable, Iterator

import unibus

BODY = "x" * 1024


async def do_nothing(_job: unibus.IncomingJob) -> None:
    pass


async def take_steps(job: unibus.IncomingJob) -> None:
    for number in range(int(job.text)):
        await job.step(f"step{number}", lambda: BODY[:100])


async def echo(call: unibus.IncomingCall) -> bytes:
    return await call.read()


async def make_call(room: unibus.Room) -> None:
    await room.request("echo", BODY)


async def run_job(room: unibus.Room, body: str = BODY) -> None:
    await (await room.submit("nothing", body)).result()


async def submit(group: str | None, room: unibus.Room) -> None:
    await room.submit("nothing", BODY, group=group)


def lasting(millis: int) -> Iterator[int]:
    end = time.perf_counter() + millis / 1e3
    return itertools.takewhile(lambda _: time.perf_counter() < end, itertools.count())


async def per_second(action: Callable[[unibus.Room], Awaitable[object]], room: unibus.Room, in_flight: int, turns: Iterator[int]) -> float:
    async def repeat() -> int:
        return len([await action(room) for _ in turns])

    begin = time.perf_counter()
    return sum(await asyncio.gather(*(repeat() for _ in range(in_flight)))) / (time.perf_counter() - begin)


async def main() -> None:
    line = sys.stdin.readline()
    begin = time.perf_counter()
    async with unibus.connect() as bus:
        while line:
            answer = 0.0
            match line.split():
                case ["use", _, name]:
                    room = await bus.room(name)
                case ["first", name]:
                    await make_call(await bus.room(name))
                    answer = 1e3 * (time.perf_counter() - begin)
                case ["serve"]:
                    await room.serve("echo", echo, concurrency=128)
                case ["call", in_flight, millis]:
                    answer = await per_second(make_call, room, int(in_flight), lasting(int(millis)))
                case ["work", slots]:
                    await room.work("nothing", do_nothing, concurrency=int(slots))
                case ["work-steps"]:
                    await room.work("steps", take_steps)
                case ["steps", steps]:
                    await (await room.submit("steps", steps)).result()
                case ["large", jobs]:
                    answer = await per_second(functools.partial(run_job, body=256 * BODY), room, 1, iter(range(int(jobs))))
                case ["count", in_flight, jobs]:
                    answer = await per_second(run_job, room, int(in_flight), iter(range(int(jobs))))
                case ["submit", in_flight, jobs, *group]:
                    action = functools.partial(submit, group[0] if group else None)
                    answer = await per_second(action, room, int(in_flight), iter(range(int(jobs))))
                case _:
                    raise ValueError(f"there is no command {line}")
            print(answer, flush=True)
            line = await asyncio.to_thread(sys.stdin.readline)


asyncio.run(main())

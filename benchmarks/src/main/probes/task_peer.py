"""Submits and runs the same handler as a task and under work. Its arguments are the queue, and async or plain for the kind of function.

task JOBS, work JOBS   runs that many jobs in this way, and answers the results a second
"""

import asyncio
import functools
import sys
import time
from collections.abc import Awaitable, Callable, Iterator

import unibus

SLOTS = 16
TEXT = "x" * 1024

queue_name, kind = sys.argv[1:]
app = unibus.App(queue_name)


def length(number: int, text: str) -> int:
    return number + len(text)


async def async_length(number: int, text: str) -> int:
    return length(number, text)


async def handle(job: unibus.IncomingJob) -> object:
    arguments = job.json()
    return unibus.json_content(length(**arguments) if kind == "async" else await asyncio.to_thread(length, **arguments))


task = app.task(name="task")(async_length) if kind == "async" else app.task(name="task")(length)


async def run_task(number: int) -> object:
    return await (await task.asubmit(number=number, text=TEXT)).result()


async def run_job(queue: unibus.Room, number: int) -> object:
    return (await (await queue.submit("work", json={"number": number, "text": TEXT})).result()).json()


async def repeat(action: Callable[[int], Awaitable[object]], numbers: Iterator[int]) -> None:
    for number in numbers:
        if await action(number) != number + len(TEXT):
            raise ValueError(f"job {number} has a wrong result")


async def answer_lines(ways: dict[str, Callable[[int], Awaitable[object]]]) -> None:
    print("ready", flush=True)
    while line := await asyncio.to_thread(sys.stdin.readline):
        way, jobs = line.split()
        numbers, begin = iter(range(int(jobs))), time.perf_counter()
        await asyncio.gather(*(repeat(ways[way], numbers) for _ in range(2 * SLOTS)))
        print(int(jobs) / (time.perf_counter() - begin), flush=True)


async def main() -> None:
    worker = asyncio.create_task(app.arun(concurrency=SLOTS))
    async with unibus.connect() as working, unibus.connect() as submitting:  # an app has these two connections too
        await (await working.room(queue_name)).work("work", handle, concurrency=SLOTS)
        await answer_lines({"task": run_task, "work": functools.partial(run_job, await submitting.room(queue_name))})
    worker.cancel()


asyncio.run(main())

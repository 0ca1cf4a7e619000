"""Submits and runs the same handler as a task and under work. Its arguments are the queue, and async or plain for the kind of function.

work JOBS  runs that many jobs under work, and answers the results a second
task JOBS  does the same with the task
app JOBS   also submits them through the app
"""

import asyncio
import functools
import sys
import time
from collections.abc import Awaitable, Callable, Iterator

import unibus
import unibus.sync

SLOTS = 16
TEXT = "x" * 1024

queue_name, kind = sys.argv[1:]
app = unibus.App(queue_name)


def length(number: int, text: str) -> int:
    return number + len(text)


async def async_length(number: int, text: str) -> int:
    return length(number, text)


async def handle(job: unibus.IncomingJob) -> unibus.Content:
    return unibus.json_content(await async_length(**job.json()))


def handle_in_thread(job: unibus.sync.IncomingJob) -> unibus.Content:
    return unibus.json_content(length(**job.json()))


task = app.task(name="task")(async_length) if kind == "async" else app.task(name="task")(length)


async def submit_task(number: int) -> object:
    return await (await task.asubmit(number=number, text=TEXT)).result()


async def submit_job(queue: unibus.Room, service: str, number: int) -> object:
    return (await (await queue.submit(service, json={"number": number, "text": TEXT})).result()).json()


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
        await (await working.room(queue_name)).work("work", handle if kind == "async" else unibus.in_thread(handle_in_thread))
        submit = functools.partial(submit_job, await submitting.room(queue_name))
        await answer_lines({"work": functools.partial(submit, "work"), "task": functools.partial(submit, "task"), "app": submit_task})
    worker.cancel()


asyncio.run(main())

"""The Python worker of LargeStepWorkersIT, which also runs with released libraries."""

import asyncio
import functools
import operator
import sys

import unibus


async def handle(job: unibus.IncomingJob) -> str:
    outcomes = []
    for number, size in enumerate(job.text.split()):
        value = await job.step(f"page {number}", functools.partial(operator.mul, sys.argv[2], int(size)))
        outcomes.append(f"{value[-1]}{len(value)}")
    await job.step("last", str)
    await job.wait_for_signal("go")
    return " ".join(outcomes)


async def main() -> None:
    async with unibus.connect(executable=sys.argv[3]) if sys.argv[3:] else unibus.connect() as bus:
        await (await bus.room(sys.argv[1])).work("pages", handle, concurrency=8)
        await asyncio.to_thread(sys.stdin.read)


if __name__ == "__main__":
    asyncio.run(main())

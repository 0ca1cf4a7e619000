"""A worker that kills its own process after each step that it stores, and at once for the job ``poison``."""

import asyncio
import functools
import os
import signal
import sys

import unibus

ran: list[int] = []


def square(number: int) -> int:
    ran.append(number)
    print(f"ran {number}", flush=True)
    return number * number


async def add_squares(job: unibus.IncomingJob) -> str:
    if job.text == "poison":
        os.kill(os.getpid(), signal.SIGKILL)
    total = 0
    for number in range(1, 6):
        total += await job.step(f"square {number}", functools.partial(square, number))
        if ran:
            os.kill(os.getpid(), signal.SIGKILL)
    return str(total)


async def main() -> None:
    async with unibus.connect() as bus:
        await (await bus.room(sys.argv[1])).work("squares", add_squares)
        await bus.run()


if __name__ == "__main__":
    asyncio.run(main())

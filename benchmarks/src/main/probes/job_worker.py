"""Works on the jobs of the service in its argument with the Python library. JobProbe describes its input and output."""

import asyncio
import sys

import unibus


async def do_nothing(_job: unibus.IncomingJob) -> None:
    pass


async def main() -> None:
    async with unibus.connect() as bus:
        while line := await asyncio.to_thread(sys.stdin.readline):
            match line.split():
                case ["use", _, name]:
                    room = await bus.room(name)
                case ["work", slots, _, _]:
                    service = await room.work(sys.argv[1], do_nothing, concurrency=int(slots))
                case ["stop"]:
                    await service.aclose()
                case _:
                    raise ValueError(f"there is no command {line}")
            print(0, flush=True)


asyncio.run(main())

"""A worker whose job runs its text as code. Usage: exiting_worker.py [drain | quit]"""

import asyncio
import inspect
import logging
import os
import signal
import sys
import time

import unibus


async def leave() -> None:
    sys.exit(3)


async def nested() -> None:
    await asyncio.gather(leave())


async def interrupt() -> None:
    raise KeyboardInterrupt


def hold() -> None:
    print("holding", flush=True)
    while True:
        time.sleep(0.01)


def signal_itself() -> None:
    os.kill(os.getpid(), signal.SIGTERM)


async def main() -> None:
    async def handler(job: unibus.IncomingJob) -> None:
        if inspect.isawaitable(value := eval(job.text, globals() | {"job": job, "bus": bus, "loop": asyncio.get_running_loop()})):
            await value
        await asyncio.Event().wait()

    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    signal.signal(signal.SIGABRT, lambda *_: sys.exit())
    signal.signal(signal.SIGINT, signal.default_int_handler)
    asyncio.get_running_loop().add_signal_handler(signal.SIGUSR1, asyncio.get_running_loop().stop)
    may_quit = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGUSR2, may_quit.set)
    bus = await unibus.connect()
    try:
        (await bus.room("r")).work("s", handler)
        if "quit" in sys.argv:
            await may_quit.wait()
            sys.exit()
        await bus.run(drain=0 if "drain" in sys.argv else None)
    finally:
        await bus.aclose(0)


if __name__ == "__main__":
    logging.disable()
    sys.excepthook = lambda *_: None
    asyncio.run(main())

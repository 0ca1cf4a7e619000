"""Prints each message of a room with history, and misses none across restarts. Usage: follow.py ROOM"""

import asyncio
import sys

import unibus


async def main() -> None:
    async with unibus.connect() as bus:
        room = await bus.room(sys.argv[1])
        async with room.subscribe(saved="follow") as messages:
            async for message in messages:
                print(message.text, flush=True)


asyncio.run(main())

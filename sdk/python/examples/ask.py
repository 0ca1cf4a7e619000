import asyncio

import unibus


async def main() -> None:
    async with unibus.connect() as bus:
        room = await bus.room("team.chat")
        async for part in room.stream("ask", "What broke the build?", wait=True):
            print(part.text, end="")


asyncio.run(main())

import asyncio
from collections.abc import AsyncIterator

import unibus


async def ask(call: unibus.IncomingCall) -> AsyncIterator[str]:
    for word in ["You", "asked:", await call.text()]:
        yield f"{word} "


async def main() -> None:
    async with unibus.connect() as bus:
        room = await bus.room("team.chat")
        async with room.serve("ask", ask) as service:
            print("ready", flush=True)
            await service.run()


asyncio.run(main())

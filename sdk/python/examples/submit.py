import asyncio

import unibus


async def main() -> None:
    async with unibus.connect() as bus:
        queue = await bus.room("team.jobs")
        job = await queue.submit("report", "week 12", key="week-12", time_limit=300)
        print((await job.result()).text)


asyncio.run(main())

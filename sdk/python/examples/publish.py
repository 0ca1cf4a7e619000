import asyncio

import unibus


async def translate(job: unibus.IncomingJob) -> str:
    return job.text.upper()  # stands for a slow call to a model


async def publish(job: unibus.IncomingJob) -> str:
    children = await job.spawn_all("words", [unibus.JobRequest("translate", word) for word in job.text.split()])
    draft = " ".join(result.text for result in await job.join(children))
    answer = await job.wait_for_signal("approve", timeout=3 * 86400)
    return draft if answer and answer.text == "yes" else "declined"


async def main() -> None:
    async with unibus.connect() as bus:
        queue = await bus.room("team.jobs")
        await queue.work("translate", translate)
        await queue.work("publish", publish)
        await bus.run()


asyncio.run(main())

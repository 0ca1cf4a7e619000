import asyncio

import unibus


async def translate(job: unibus.IncomingJob) -> str:
    return job.text.upper()  # stands for a slow call to a model


async def publish(job: unibus.IncomingJob) -> str:
    children = await job.spawn_all("words", [unibus.JobRequest("translate", word) for word in job.text.split()])
    draft = " ".join(result.text for result in await job.join(children))
    answer = await job.ask("approve", f"Publish {draft}?", choices=["Yes", "No"], timeout=3 * 86400)
    if not answer or answer.text != "Yes":
        return "declined"
    await job.step("post", lambda: print(draft, flush=True))  # stands for a post to your site
    return draft


async def main() -> None:
    async with unibus.connect() as bus:
        queue = await bus.room("team.jobs")
        await queue.work("translate", translate)
        await queue.work("publish", publish)
        await bus.run(drain=30)


asyncio.run(main())

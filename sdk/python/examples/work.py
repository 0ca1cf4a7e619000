import asyncio

import unibus


async def ask_model(prompt: str) -> str:
    return f"({prompt})"  # stands for a call that is slow or costs money


async def report(job: unibus.IncomingJob) -> str:
    if not job.text:
        raise unibus.PermanentError("no-topic", "name a topic")
    draft = await job.step("draft", lambda: ask_model(f"Draft {job.text}"))
    await job.progress("drafted")
    await job.sleep("pause", 0.5)
    return await job.step("polish", lambda: ask_model(f"Polish {draft}"))


async def main() -> None:
    async with unibus.connect() as bus:
        queue = await bus.room("team.jobs")
        await queue.work("report", report)
        await bus.run(drain=60)


asyncio.run(main())

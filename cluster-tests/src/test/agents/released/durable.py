# A copy from the guide of 0.5.0, which never changes.
import asyncio
import json
import re
import unibus
from shop import QUESTIONS

async def run_tool(job, call_id, name, arguments, work):
    async def run():
        question = QUESTIONS.get(name, "").format(**arguments)
        if question and (answer := await job.ask(call_id, question, choices=["Approve", "Decline"])).text != "Approve":
            return f"Declined. {answer.comment or ''}"
        return await work()
    try:
        return await job.step(f"tool {call_id}", run, keep_failure=True)
    except unibus.PermanentError as error:
        return f"Error: {error.message}"

async def serve(agent):
    async def index(chat):
        return value.json() if (value := await room.values.get(chat)) else {}

    async def handle(job):
        chat, past = f"chat/{(await (await room.job(job.id)).info()).group or job.id}", []
        for id, count in (await job.step("recall", lambda: index(chat))).items():
            past += json.loads("".join([(await room.values.get(f"{chat}/{id}/{n}")).text for n in range(count)]))
        messages = await agent(job, [*past, {"role": "user", "content": job.text}])
        pieces = re.findall(".{1,60000}", json.dumps(messages[len(past):]))
        await asyncio.gather(*(room.values.put(f"{chat}/{job.id}/{n}", piece) for n, piece in enumerate(pieces)))
        await room.values.put(chat, json=await index(chat) | {job.id: len(pieces)})
        return messages[-1]["content"]

    async with unibus.connect() as bus:
        room = await bus.room("team.jobs")
        await room.work("agent", handle)
        await bus.run(drain=30)

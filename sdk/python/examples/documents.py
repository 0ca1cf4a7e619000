"""Summarizes a document in 20 jobs, streams the summary, waits for approval, and files it under the next number.

unibus room create team.jobs --queue
python documents.py &
python documents_web.py &
unibus job submit team.jobs document "$(cat report.txt)"   # then open http://127.0.0.1:8000/ID
unibus job questions team.jobs
unibus job answer team.jobs ID yes
"""

import asyncio
import contextlib
import sys
from collections.abc import AsyncIterator

import unibus

SECTIONS = 20


async def model(notes: list[str]) -> AsyncIterator[str]:
    for note in filter(None, notes):
        await asyncio.sleep(0.1)  # stands for a model that writes slowly
        yield f"{note} "


def split(text: str) -> list[str]:
    words = text.split()
    return [" ".join(words[len(words) * n // SECTIONS : len(words) * (n + 1) // SECTIONS]) for n in range(SECTIONS)]


async def section(job: unibus.IncomingJob) -> str:
    await asyncio.sleep(0.1)  # stands for a model that reads
    return max(job.text.split(), key=len, default="")


async def next_number(values: unibus.RoomValues) -> int:
    while True:
        last = await values.get("last-number")
        number = last.json(int) + 1 if last else 1
        with contextlib.suppress(unibus.ValueChangedError):  # another worker was faster
            await values.put("last-number", json=number, if_version=last.version if last else 0)
            return number


async def document(job: unibus.IncomingJob, values: unibus.RoomValues) -> dict[str, object]:
    sections = await job.spawn_all("section", [unibus.JobRequest("section", text, lease=10) for text in split(job.text)])
    notes = [result.text for result in await job.join(sections)]

    async def write() -> str:
        text = ""
        async for token in model(notes):
            await job.emit(token)
            text += token
        return text

    summary = await job.step("summary", write)
    answer = await job.ask("approve", f"File this summary?\n\n{summary}", choices=["Yes", "No"], timeout=3 * 86400)
    if answer is None or answer.text != "Yes":
        raise unibus.PermanentError("declined", "nobody has approved the summary")
    number = await job.step("number", lambda: next_number(values))
    return {"number": number, "summary": summary, "approver": answer.sender_name}


async def main(room: str = "team.jobs") -> None:
    async with unibus.connect() as bus:
        queue = await bus.room(room)
        await queue.work("section", section)
        await queue.work("document", lambda job: document(job, queue.values))
        print("ready", flush=True)
        await bus.run(drain=60)


if __name__ == "__main__":
    asyncio.run(main(*sys.argv[1:]))

"""The steps of smoke.py that use the Python library. Arguments: the command, a room, and the text of its first message."""

import asyncio
import contextlib
import os
import sys
import tempfile

import unibus
import unibus.sync

EXECUTABLE, ROOM, TEXT = sys.argv[1:]
HANG_SECONDS = 300
CONTENT = os.urandom(300_000)  # more than a pipe holds


async def echo(call: unibus.IncomingCall) -> str:
    return await call.text()


async def approve(job: unibus.IncomingJob) -> str:
    return (await job.ask("approval", job.text, choices=["Yes", "No"])).text


async def try_message_and_call(room: unibus.Room) -> None:
    first = await anext(room.history())
    assert first.text == TEXT, first.text
    print("ok message")
    async with room.serve("echo", echo):
        long = TEXT + CONTENT.hex()
        assert (await room.request("echo", long, wait=True, timeout=HANG_SECONDS)).text == long
    print("ok call")


async def try_job(queue: unibus.Room) -> None:
    async with queue.work("approve", approve):
        job = await queue.submit("approve", TEXT)
        while not (questions := await queue.questions()):  # noqa: ASYNC110 - no event announces a question
            await asyncio.sleep(0.1)
        assert questions[0].text == TEXT, questions
        await job.answer("Yes")
        assert (await job.result()).text == "Yes"
    print("ok job")


async def try_file(room: unibus.Room) -> None:
    stored = await room.files.put(CONTENT, name="日本語.bin")
    saved = await room.files.get(stored.id, tempfile.mkdtemp(dir="."))
    assert saved.name == "日本語.bin", saved
    assert await asyncio.to_thread(saved.read_bytes) == CONTENT
    print("ok file")


async def try_all(queue: str) -> None:
    async with unibus.connect(executable=EXECUTABLE, timeout=HANG_SECONDS) as bus:
        room = await bus.room(ROOM)
        await try_message_and_call(room)
        await try_job(await bus.create_room(queue, queue=True))
        await try_file(room)


def try_blocking() -> None:
    with unibus.sync.connect(executable=EXECUTABLE, timeout=HANG_SECONDS) as bus:
        room = bus.room(ROOM)
        with room.serve("echo", lambda call: call.text()):
            assert room.request("echo", TEXT, wait=True, timeout=HANG_SECONDS).text == TEXT
    print("ok blocking")


asyncio.run(try_all(f"{ROOM}.jobs"))
if os.name == "nt":  # elsewhere, this is the default loop
    with contextlib.closing(asyncio.SelectorEventLoop()) as loop:
        loop.run_until_complete(try_all(f"{ROOM}.selector"))
    print("ok selector loop")
try_blocking()

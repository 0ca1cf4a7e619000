"""Carries out the commands that Driver.java describes with the Python library. Its argument is the profile."""

import asyncio
import sys
from collections.abc import AsyncIterator

import unibus


def parse(word: str) -> unibus.Content:
    media_type, digits = word.split(":")
    return unibus.Content(bytes.fromhex(digits), media_type)


def show(content: unibus.Content) -> str:
    return f"{content.type}:{content.data.hex()}"


def show_instance(instance: unibus.Instance) -> str:
    return f"{instance.endpoint} [{','.join(service.name for service in instance.services)}]"


def start(word: str) -> dict:
    if word == "saved":
        return {"saved": "reader", "start": "now"}
    return {"after": int(word)} if word.isdigit() else {}


class Handlers:
    """Each method is the service of its name."""

    def __init__(self, say) -> None:
        self.say = say

    async def echo(self, call: unibus.IncomingCall) -> bytes:
        self.say(call.caller.endpoint, call.headers.get("trace"))
        return await call.read()

    async def count(self, call: unibus.IncomingCall) -> AsyncIterator[str]:
        for number in range(int(await call.text())):
            yield str(number)

    async def mirror(self, call: unibus.IncomingCall) -> str:
        async for part in call:
            await call.send(part)
        return "bye"

    async def refuse(self, _: object) -> None:
        raise unibus.CallError("not-found", "no such build")

    async def crash(self, _: unibus.IncomingCall) -> None:
        raise RuntimeError("a fault of the handler")

    async def hang(self, call: unibus.IncomingCall) -> None:
        try:
            await call.send("began")
            await asyncio.Event().wait()
        finally:
            self.say("interrupted")

    async def echo_job(self, job: unibus.IncomingJob) -> bytes:
        self.say(job.id, job.attempt, job.submitter, show(job))
        return job.data


class RoomCommands:
    """Each method is the command of its name."""

    def __init__(self, room: unibus.Room, say) -> None:
        self.room = room
        self.say = say

    async def publish(self, content: str) -> None:
        self.say((await self.room.publish(parse(content))).position)

    async def subscribe(self, where: str) -> None:
        async with self.room.subscribe(**start(where)) as messages:
            self.say("open")
            async for message in messages:
                self.say(message.position, message.sender, show(message))

    async def history(self, where: str) -> None:
        async for message in self.room.history(**start(where)):
            self.say(message.position, message.sender, show(message))

    async def serve(self, name: str) -> None:
        async with self.room.serve(name, getattr(Handlers(self.say), name)) as service:
            self.say("open")
            await service.run()

    async def request(self, name: str, content: str, millis: str) -> None:
        reply = await self.room.request(name, parse(content), timeout=int(millis) / 1000, headers={"trace": "t-1"})
        self.say(reply.worker.endpoint, show(reply))

    async def stream(self, name: str, content: str, millis: str) -> None:
        async for part in self.room.stream(name, parse(content), timeout=int(millis) / 1000):
            self.say(show(part))

    async def chat(self, name: str, *contents: str) -> None:
        async with self.room.call(name) as call:
            for content in contents:
                await call.send(parse(content))
                self.say(show(await anext(call)))
            await call.finish()
            async for part in call:
                self.say(show(part))

    async def present(self) -> None:
        for instance in await self.room.present():
            self.say(show_instance(instance))

    async def presence(self) -> None:
        async with self.room.presence() as events:
            self.say("open")
            async for event in events:
                self.say(event.kind, show_instance(event.instance))

    async def work(self, name: str) -> None:
        handlers = Handlers(self.say)
        async with self.room.work(name, handlers.refuse if name == "refuse" else handlers.echo_job) as service:
            self.say("open")
            await service.run()

    async def submit(self, name: str, content: str, key: str) -> None:
        job = await self.room.submit(name, parse(content), key=key, attempts=1)
        self.say(job.id)
        result = await job.result()
        self.say(result.worker, show(result))

    async def jobs(self) -> None:
        for job in await self.room.jobs():
            self.say(job.id, job.state)


async def carry_out(bus: unibus.Bus, number: str, command: str, *words: str) -> None:
    def say(*report: object) -> None:
        print(number, *report, flush=True)

    try:
        if command == "whoami":
            say(bus.endpoint)
        elif command in {"create", "create-queue"}:
            history = unibus.Retention(max_age=3600, max_bytes=16 << 20)
            room = await bus.create_room(history=history, queue=command == "create-queue")
            await room.invite(words[0])
            say(room.id)
        else:
            await getattr(RoomCommands(await bus.room(words[0]), say), command)(*words[1:])
    except unibus.CallError as error:
        say("error", error.code, error.ran)
    except Exception as error:
        say("unexpected", repr(error))
    finally:
        say("end")


async def main() -> None:
    tasks: dict[str, asyncio.Task[None]] = {}
    async with unibus.connect(sys.argv[1]) as bus:
        while words := (await asyncio.to_thread(sys.stdin.readline)).split():
            if words[1] == "stop":
                tasks[words[0]].cancel()
            else:
                tasks[words[0]] = asyncio.create_task(carry_out(bus, *words))


asyncio.run(main())

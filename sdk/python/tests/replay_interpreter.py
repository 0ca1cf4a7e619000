"""Runs the generated handlers of ReplayIT, and reports what happens. Op.java describes them, and ProcessInterpreter.java the lines."""

import asyncio
import itertools
import json
import sys
from collections.abc import Callable, Coroutine
from typing import Any

import unibus
from unibus.testing import FakeJob

Op = dict[str, Any]

tickets = itertools.count(1)
answers: dict[str, asyncio.Future[str]] = {}
fakes: dict[int, FakeJob] = {}


def say(*words: object) -> None:
    print(*words, flush=True)


async def ask(seed: object, run: int, event: str, id: object = 0, outcome: str = "-") -> list[str]:
    ticket = str(next(tickets))
    answers[ticket] = asyncio.Future()
    say(ticket, seed, run, event, id, outcome)
    return (await asyncio.shield(answers[ticket])).split()


def meet(fate: list[str], lose: Callable[[], object]) -> Any:
    match fate:
        case "THROW", code:
            raise unibus.CallError(code, "as planned")
        case "FAIL", code:
            raise unibus.PermanentError(code, "as planned")
        case "LOSE", _:
            lose()
            raise asyncio.CancelledError
        case "INVALID", _:
            return object()
        case "LARGE", _:
            return "x" * (17 << 20)
    return fate[1]


def canceller() -> Callable[[], object]:
    """Returns what loses the present attempt: the gateway gives up a job whose task ends without an outcome."""
    task = asyncio.current_task()
    assert task
    return task.cancel


def outcome_of(error: BaseException) -> str:
    codes: dict[type, str] = {unibus.JobSleep: "asleep", asyncio.CancelledError: "cancelled"}
    return "!" + (error.code if isinstance(error, unibus.UnibusError) else codes.get(type(error), repr(error)))


class Run:
    def __init__(self, job: unibus.IncomingJob, script: Op, number: int, *changes: int) -> None:
        self.job, self.script, self.number, self.changes = job, script, number, changes
        self.lose = (lambda: job.cancel("abandoned")) if isinstance(job, FakeJob) else canceller()
        self.outcomes: dict[int, str] = {}
        self.children: dict[int, list[unibus.ChildJob]] = {}

    async def block(self, block: list[Op]) -> None:
        for op in block:
            match op["op"]:
                case "If":
                    await self.block(op["body" if op["contains"] in self.outcomes[op["call"]] else "otherwise"])
                case "Try":
                    try:
                        await self.block(op["body"])
                    except Exception:
                        await self.block(op["recovery"])
                        if op["rethrows"]:
                            raise
                case "Added":
                    await self.block([op["step"]] if op["step"]["id"] in self.changes else [])
                case "All":
                    for error in await asyncio.gather(*map(self.block, op["blocks"]), return_exceptions=True):
                        if error:
                            raise error
                case _:
                    await self.observe(op)

    async def observe(self, op: Op) -> None:
        say(0, self.script["seed"], self.number, "begin", op["id"], "-")
        try:
            self.outcomes[op["id"]] = await self.call(op)
        except BaseException as error:
            self.outcomes[op["id"]] = outcome_of(error)
            raise
        finally:
            say(0, self.script["seed"], self.number, "end", op["id"], self.outcomes[op["id"]])

    async def call(self, op: Op) -> str:
        seconds: Any = None if op.get("millis") is None else op["millis"] / 1000
        match op["op"]:
            case "Step":
                options = {"keep_failure": op["keepsFailure"], "attempts": op["attempts"], "backoff": 0.001}
                return str(await self.job.step(op["name"], lambda: self.work(op), **options))
            case "Join":
                ends = await self.job.join(self.children[op["spawn"]], timeout=seconds, return_exceptions=not op["raises"])
                return f"[{','.join(outcome_of(end) if isinstance(end, unibus.CallError) else end.text for end in ends)}]"
            case "Wait":
                allow = self.script["allow"] if op["sending"] == "BY_FORMER_MEMBER" else None
                signal = await self.job.wait_for_signal(op["name"], allow=allow, timeout=seconds)
                return signal.text if signal else "none"
            case "Ask":
                version = self.changes.count(op["id"])
                answer = await self.job.ask(op["name"], f"v{version}", choices=["Yes"], timeout=None if version else seconds)
                return f"{answer.text}-{answer.comment}" if answer else "none"
            case "Spawn":
                self.children[op["id"]] = await self.spawn(op)
            case "Sleep":
                await self.job.sleep(op["name"], seconds)
            case "Misuse":
                await self.job.progress("x" * 300)
            case "Hazard":
                await self.work(op)
        return "-"

    async def work(self, op: Op) -> object:
        if op.get("emits"):
            await self.job.emit(f"<{op['id']}")
        await self.block(op.get("body", []))
        value = meet(await ask(self.script["seed"], self.number, "work", op["id"]), self.lose)
        if op.get("emits"):
            await self.job.emit(f"{op['id']}>")
        return value

    async def spawn(self, op: Op) -> list[unibus.ChildJob]:
        requests = {
            f"k{each['id']}": unibus.JobRequest(each["service"], f"{self.script['seed']} {each['id']} {each['stamp']}", backoff=0.001)
            for each in op["later" if op["id"] in self.changes else "children"]
        }
        if op["naming"] == "SINGLE":
            return [await self.job.spawn(op["name"], only.service, only.content, backoff=only.backoff) for only in requests.values()]
        return await self.job.spawn_all(op["name"], requests if op["naming"] == "BY_KEY" else requests.values())


async def handle(job: unibus.IncomingJob) -> str:
    script = job.json()
    run = Run(job, script, *map(int, await ask(script["seed"], 0, "run")))
    try:
        await run.block(script["handler"])
    finally:
        await ask(script["seed"], run.number, "over")
    return "done"


async def child(content: str) -> object:
    seed, id, _ = content.split()
    return meet(await ask(seed, 0, "work", id), canceller())


async def run_fake(content: str) -> str:
    script = json.loads(content)
    if (fake := fakes.get(script["seed"])) is None:
        fake = fakes[script["seed"]] = FakeJob(content, children={"child": lambda request: child(request.content)})
        for name in script["signals"]:
            fake.signal(name, "yes")
        for answer in script["answers"]:
            fake.answer(**answer)
    try:
        result = await fake.run(handle)
    except Exception as error:
        return outcome_of(error)
    del fakes[script["seed"]]  # it holds a task, and each wait looks at all tasks that exist
    return result.text


async def work(bus: unibus.Bus, room: str) -> str:
    fakes.clear()
    queue = await bus.room(room)
    for service in "child", "twin":
        await queue.work(service, lambda job: child(job.text))
    await queue.work("handler", handle, concurrency=64)
    return "-"


async def obey(bus: unibus.Bus, command: str, key: str, argument: str) -> None:
    say("reply", key, await (work(bus, argument) if command == "work" else run_fake(argument)))


async def main(obey: Callable[[unibus.Bus, str, str, str], Coroutine[None, None, None]]) -> None:
    requests: set[asyncio.Task[None]] = set()
    lines = asyncio.StreamReader()
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(lines), sys.stdin)
    async with unibus.connect(executable=sys.argv[1]) as bus:
        async for line in lines:
            first, rest = line.decode().strip().split(" ", 1)
            if first in answers:
                answers.pop(first).set_result(rest)
            else:
                request = asyncio.create_task(obey(bus, first, *rest.split(" ", 1)))
                requests.add(request)
                request.add_done_callback(requests.discard)


if __name__ == "__main__":
    asyncio.run(main(obey))

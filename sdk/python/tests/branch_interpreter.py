"""Runs the generated handlers of BranchesIT, also with released libraries. BranchOp.java describes them."""

import asyncio
import logging
import sys
import time
from collections.abc import Awaitable, Callable
from contextvars import ContextVar
from pathlib import Path
from typing import TYPE_CHECKING, Any

import unibus

if TYPE_CHECKING:
    from .replay_interpreter import Op, ask, canceller, main, outcome_of, say
else:  # importing the package of the tests would put this tree's library before a released one
    from replay_interpreter import Op, ask, canceller, main, outcome_of, say

services: list[unibus.Service] = []
branches: set[asyncio.Task[str]] = set()
current_run: ContextVar[tuple[int, int]] = ContextVar("current_run")  # its key and its number


class DeclinedError(Exception):
    def __init__(self, id: int) -> None:
        super().__init__("as planned")
        self.id = id


def report_warning(line: logging.LogRecord) -> bool:
    """Reports the warning about a replay that has waited in vain or has diverged, and lets each line of the log pass."""
    for event, words in ("stall", "has waited in vain"), ("pace", " pace"):
        if words in line.getMessage():
            say(0, *current_run.get(), event, 0, line.getMessage())
    return True


def outcome_with_delay(error: BaseException) -> str:
    return outcome_of(error) + (f"-{round(error.delay * 1000)}" if isinstance(error, unibus.RetryAfterError) else "")


def forget(branch: asyncio.Task[str]) -> None:
    branches.discard(branch)
    if not branch.cancelled():
        branch.exception()  # nobody awaits a loser


class Run:
    def __init__(self, job: unibus.IncomingJob, key: int, number: int) -> None:
        self.job, self.key, self.number = job, key, number
        self.lose = canceller()
        self.locks = asyncio.Lock(), asyncio.Lock()
        self.semaphores: dict[int, asyncio.Semaphore] = {}

    async def play(self, op: Op) -> str:
        match op["op"]:
            case "Act":
                return await self.act(op)
            case "Pause":
                await asyncio.sleep(op["millis"] / 1000)
            case "Read":
                await asyncio.to_thread(Path(__file__).read_bytes)
            case "Retry":
                return await self.retry(op)
            case "Limit":
                async with self.semaphores.setdefault(op["semaphore"], asyncio.Semaphore(op["permits"])):
                    return await self.play(op["body"])
            case "Catch":
                return await self.guard(op["body"], op["error"])
            case "CatchClass":
                try:
                    return await self.play(op["body"])
                except DeclinedError as error:
                    return f"declined{error.id}"
            case "Crash":
                return await self.play_until_crash(op)
            case "Lock":
                async with self.locks[op["lock"]]:
                    return await self.play(op["body"])
            case "Timeout":
                return await self.limit(op)
            case "Sequence":
                for part in op["parts"]:
                    await self.play(part)
            case "All":
                await self.all(op)
            case "First":
                return await self.first(op)
            case _:
                return await self.observe(op["id"], lambda: self.call(op, f"n{op['id']}"))
        return "-"

    def start(self, op: Op) -> asyncio.Task[str]:
        branch = asyncio.create_task(self.play(op))
        branches.add(branch)
        branch.add_done_callback(forget)
        return branch

    async def act(self, op: Op) -> str:
        side = await self.play(op["body"])
        if op["pause"]:
            await asyncio.sleep(op["pause"] / 1000)
        return await self.observe(op["id"], lambda: self.job.step(f"n{op['id']}-{side}", lambda: self.work(op["id"], side)))

    async def play_until_crash(self, op: Op) -> str:
        async def crash() -> None:
            await asyncio.sleep(op["millis"] / 1000)
            await asyncio.shield(self.work(op["id"]))  # the judge counts the run as lost once it is asked

        timer = asyncio.create_task(crash())
        try:
            return await self.play(op["body"])
        finally:
            timer.cancel()

    async def guard(self, body: Op, caught: str) -> str:
        try:
            return await self.play(body)
        except unibus.CallError as error:
            if outcome_with_delay(error) != "!" + caught:
                raise
            return caught

    async def retry(self, op: Op) -> str:
        if (outcome := await self.guard(op["body"], "planned")) != "planned":
            return outcome
        await asyncio.sleep(op["pause"] / 1000)
        return await self.play(op["body"])

    async def limit(self, op: Op) -> str:
        try:
            await asyncio.wait_for(self.play(op["body"]) if op["cancels"] else asyncio.shield(self.start(op["body"])), op["millis"] / 1000)
        except asyncio.TimeoutError:
            say(0, self.key, self.number, "late", 0, op["millis"])
            return "late"
        return "timely"

    async def all(self, op: Op) -> None:
        if sys.version_info >= (3, 11) and op["cancels"]:
            async with asyncio.TaskGroup() as group:
                for part in op["parts"]:
                    group.create_task(self.play(part))
        else:
            await asyncio.gather(*map(self.start, op["parts"]))

    async def first(self, op: Op) -> str:
        racers = [self.start(part) for part in op["parts"]]
        try:
            done, _ = await asyncio.wait(racers, return_when=asyncio.FIRST_COMPLETED)
        finally:
            if op["cancels"]:
                for racer in racers:
                    racer.cancel()
        winner = min(map(racers.index, done))
        racers[winner].result()
        return str(winner)

    async def observe(self, id: int, action: Callable[[], Awaitable[object]]) -> str:
        say(0, self.key, self.number, "begin", id, time.time_ns() // 1_000_000)
        try:
            outcome = str(await action() or "none")
        except BaseException as error:
            say(0, self.key, self.number, "end", id, outcome_with_delay(error))
            raise
        say(0, self.key, self.number, "end", id, outcome)
        return outcome

    async def call(self, op: Op, name: str) -> object:
        options: dict[str, Any] = {} if op.get("limit") is None else {"timeout": op["limit"] / 1000}
        match op["op"]:
            case "Step":
                if op["keepsFailure"]:
                    options["keep_failure"] = True
                return await self.job.step(op["name"], lambda: self.work(op["id"]), **options)
            case "Tried":
                return await self.job.step(name, lambda: self.work(op["id"]), attempts=op["attempts"], backoff=op["backoff"] / 1000)
            case "Outer":
                return await self.job.step(name, lambda: self.play(op["body"]))
            case "Join":
                [result] = await self.job.join([await self.job.spawn(name, "child", f"v{op['id']}", delay=op["millis"] / 1000)])
                return result.text
            case "Signal":
                signal = await self.job.wait_for_signal(name, **options)
                return signal and signal.text
            case "Ask":
                answer = await self.job.ask(name, "Well?", **options)
                return answer and answer.text
            case "Hazard":
                return await self.work(op["id"])
            case "Sleep":
                await self.job.sleep(name, op["millis"] / 1000)
            case "Withdraw":
                await self.job.withdraw(f"n{op['question']}")
        return None

    async def work(self, id: int, side: str = "-") -> str:
        fate, millis = await ask(self.key, self.number, "work", id, side)
        if fate == "LOSE":
            self.lose()
            raise asyncio.CancelledError
        await asyncio.sleep(int(millis) / 1000)
        if fate == "OK":
            return f"v{id}"
        if fate == "DECLINE":
            raise DeclinedError(id)
        raise unibus.RetryAfterError("busy", "as planned", 0.25) if fate == "BUSY" else unibus.CallError("planned", "as planned")


async def handle(job: unibus.IncomingJob) -> str:
    script = job.json()
    [number] = await ask(script["key"], 0, "run")
    current_run.set((script["key"], int(number)))
    try:
        return await Run(job, script["key"], int(number)).play(script["handler"])
    finally:
        say(0, script["key"], number, "over", 0, "-")


async def child(job: unibus.IncomingJob) -> str:
    return job.text


async def obey(bus: unibus.Bus, command: str, key: str, room: str) -> None:
    if command == "work":
        queue = await bus.room(room)
        services[:] = await queue.work("handler", handle, concurrency=128), await queue.work("child", child)
    else:
        await asyncio.gather(*(service.aclose() for service in services))
    say("reply", key, "-")


if __name__ == "__main__":
    logging.getLogger("unibus").addFilter(report_warning)
    asyncio.run(main(obey))

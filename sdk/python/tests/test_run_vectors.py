"""Plays the vectors that all three engines share, on a virtual clock. The head of sdk/run-vectors.json explains them."""

import asyncio
import json
import logging
import re
import selectors
import unittest
from collections import Counter
from typing import Any

import unibus
from tests import ROOT
from unibus._attempts import attach, run_handler
from unibus._clock import Clock
from unibus._failures import handler_task
from unibus._operations import Ended, RunOperation
from unibus._run_host import Poll, WatchAnswer, WatchState
from unibus._run_notes import RunEvent
from unibus._run_past import RunPast
from unibus._steps import StepRun

Json = dict[str, Any]

IDLE_SECONDS = 5


class VirtualTime(selectors.SelectSelector, Clock):
    """Lets the time pass for which the event loop would block."""

    seconds = 0.0

    def now(self) -> float:
        return self.seconds

    def select(self, timeout: float | None = None) -> list[Any]:
        assert timeout is not None, "the run hangs"
        self.seconds += timeout
        return []


class OwnError(Exception):
    def __init__(self, step: str) -> None:
        self.code = f"own-{step}"


class Queue:
    """What lasts from one run to the next."""

    def __init__(self, clock: VirtualTime) -> None:
        self.clock = clock
        self.steps: dict[str, unibus.Content] = {}
        self.events: list[RunEvent] = []
        self.ends: dict[str, int] = {}
        self.tries = Counter[str]()


def describe(event: RunEvent) -> str:
    if event.kind == "keep":
        return f"keep {event.use} {'/'.join(event.error.splitlines())}"
    error = json.loads(event.error or "{}")
    detail = f"try {error['try']}, pause {error['pause']}, parked {error['parked']}" if "try" in error else error and "error"
    words = event.kind, event.use, event.role, event.outer and f"in {event.outer}", detail, event.kind == "pace" and event.counts
    return " ".join(word for word in words if word)


class Host:
    """Is the attempt of one run, and its host. It writes down what the run does."""

    def __init__(self, queue: Queue) -> None:
        self.queue, self.clock = queue, queue.clock
        self.past = RunPast(queue.steps, queue.events)
        self.run = StepRun("test", "the job", self)
        self.flows = self
        self.trace: list[str] = []
        self.has_ended = self.has_crashed = False
        self._start_ms = self.millis()
        self._unstored: list[RunEvent] = []

    def end(self, outcome: str) -> None:
        if not self.has_ended:
            seconds = (self.millis() - self._start_ms) // 1000
            self.trace.append(f"{outcome} after {seconds} s" if seconds else outcome)
        self.has_ended = True

    def is_stopping(self) -> bool:
        return self.has_crashed

    def cancellation(self) -> str | None:
        return "abandoned" if self.has_crashed else None

    def millis(self) -> int:
        return round(self.clock.now() * 1000)

    async def find_step(self, name: str) -> unibus.Content | None:
        return self.queue.steps.get(name)

    async def store_step(self, name: str, value: unibus.Content) -> unibus.Content:
        self._store(f"stores {name}")
        self.queue.steps[name] = value
        self.past.gain([name])
        return value

    async def poll(self, name: str, poll: Poll) -> Ended[object] | None:
        return await poll(name)

    async def sleep(self, name: str, seconds: float) -> Ended[object] | None:
        if name not in self.queue.steps:
            await self.store_step(name, unibus.Content(b""))
        return await self.pause(name, self.queue.ends.get(name, self.millis() + round(seconds * 1000)))

    async def pause(self, name: str, until_ms: int) -> Ended[object] | None:
        self.queue.ends[name] = until_ms
        return Ended(None, until_ms) if until_ms <= self.millis() else None

    def note(self, events: list[RunEvent]) -> None:
        self._unstored += events

    def note_hold(self, is_held: bool) -> None:
        if is_held and self.trace[-1:] != ["holds"]:
            self.trace.append("holds")

    async def save(self, withdraw: list[str]) -> None:
        if self._unstored:
            self._store("saves")

    async def watch(self, waits: list[RunOperation], state: WatchState) -> WatchAnswer:
        if state == "resuming" or not waits:
            return WatchAnswer()
        seconds = self._time_until(waits)
        if state == "idle" and seconds >= IDLE_SECONDS:
            return WatchAnswer(park=True)
        await asyncio.sleep(seconds)
        return WatchAnswer([wait.stored for wait in waits])

    async def park(self, waits: list[RunOperation]) -> None:
        self.end("parks")
        self.clock.seconds += self._time_until(waits)

    async def restart(self) -> None:
        self.end("is replayed at once")

    async def stick(self, reason: str) -> None:
        self.end("is stuck at " + " and ".join(re.findall("'(.+?)'", reason)))

    def _time_until(self, waits: list[RunOperation]) -> float:
        return max(0, min(self.queue.ends[wait.stored] for wait in waits) - self.millis()) / 1000

    def _store(self, deed: str) -> None:
        self.trace.append(f"{deed}: {'; '.join(map(describe, self._unstored))}" if self._unstored else deed)
        self.queue.events += self._unstored
        self._unstored = []


class Run:
    """One run of a vector's handler."""

    def __init__(self, queue: Queue, number: int, handler: list[Json]) -> None:
        self.host, self.number, self.lock = Host(queue), number, asyncio.Lock()
        self.job = unibus.IncomingJob(b"", "text/plain", id="j", service="test", attempt=1, submitter="", submitter_name=None)
        self.branches: list[asyncio.Task[None]] = []
        attach(self.job, self.host)  # type: ignore[arg-type]
        self.task = handler_task(run_handler(lambda _: self.block(handler), self.job), name="handler")

    async def trace(self) -> list[str]:
        try:
            await self.task
            self.host.end("is done")
        except asyncio.CancelledError:
            assert self.host.has_ended
        except (unibus.CallError, OwnError) as error:
            is_final = self.host.run.is_final or isinstance(error, unibus.PermanentError)
            self.host.end(f"fails for good with {error.code}" if is_final else f"fails with {error.code}")
        for branch in self.branches:
            branch.cancel()
        await asyncio.gather(*self.branches, return_exceptions=True)
        return self.host.trace

    async def block(self, ops: list[Json]) -> None:
        for op in ops:
            if op.get("from", 1) <= self.number <= op.get("to", self.number):
                await self.play(op)

    async def play(self, op: Json) -> None:
        match op:
            case {"step": name}:
                await self.step(name, op)
            case {"sleep": name}:
                await self.job.sleep(name, op["ms"] / 1000)
            case {"pause": ms}:
                await asyncio.sleep(ms / 1000)
            case {"throw": code}:
                raise unibus.CallError(code, "as planned")
            case {"try": body}:
                try:
                    await self.block(body)
                except (unibus.CallError, OwnError):
                    await self.block(op["catch"])
                    if op.get("rethrow"):
                        raise
            case {"all": branches}:
                for error in await asyncio.gather(*(self.start([each]) for each in branches), return_exceptions=op.get("settles", False)):
                    if error:
                        raise error
            case {"race": branches}:
                _, losers = await asyncio.wait([self.start([each]) for each in branches], return_when=asyncio.FIRST_COMPLETED)
                for loser in losers:
                    loser.cancel()
            case {"within": ms}:
                try:
                    await asyncio.wait_for(self.block(op["do"]) if op.get("cancels") else asyncio.shield(self.start(op["do"])), ms / 1000)
                except asyncio.TimeoutError:
                    await self.block(op["late"])
            case {"locked": body}:
                async with self.lock:
                    await self.block(body)
            case _:
                await self.block(op["do"])

    def start(self, ops: list[Json]) -> asyncio.Task[None]:
        self.branches.append(asyncio.create_task(self.block(ops)))
        return self.branches[-1]

    async def step(self, name: str, op: Json) -> None:
        try:
            await self.job.step(
                name,
                lambda: self.work(name, op),
                attempts=op.get("attempts", 1),
                backoff=op.get("backoff", 1000) / 1000,
                timeout=op["timeout"] / 1000 if "timeout" in op else None,
                independent=op.get("independent", False),
                keep_failure=op.get("keep", False),
            )
        except (unibus.CallError, OwnError) as error:
            self.host.trace.append(f"gets {error.code} from {name}")
            raise
        self.host.trace.append(f"gets {name}")

    async def work(self, name: str, op: Json) -> str:
        self.host.trace.append(f"works on {name}")
        fates = op.get("fails", [])[self.host.queue.tries[name] :]
        self.host.queue.tries[name] += 1
        await self.block(op.get("do", []))
        await asyncio.sleep(op.get("ms", 0) / 1000)
        match fates:
            case ["crash", *_]:
                self.host.end("crashes")
                self.host.has_crashed = True
                self.task.cancel()
                raise asyncio.CancelledError
            case ["own", *_]:
                raise OwnError(name)
            case ["permanent", *_]:
                raise unibus.PermanentError("permanent", "as planned")
            case ["busy", *_]:
                raise unibus.RetryAfterError("busy", "as planned", 30)
            case [code, *_]:
                raise unibus.CallError(code, "as planned")
        return name


async def play(vector: Json, clock: VirtualTime) -> list[list[str]]:
    queue, traces = Queue(clock), []
    for number, run in enumerate(vector["runs"], 1):
        queue.steps.update({name: unibus.Content(name.encode(), "text/plain") for name in run.get("steps", [])})
        queue.events += (RunEvent(**event) for event in run.get("past", []))
        played = Run(queue, number, vector["handler"])
        played.host.past.may_diverge = run.get("accepted", False)
        traces.append(await played.trace())
    return traces


def traces_of(vector: Json) -> list[list[str]]:
    clock = VirtualTime()
    loop = asyncio.SelectorEventLoop(clock)
    loop.time = clock.now  # type: ignore[method-assign]
    try:
        return loop.run_until_complete(play(vector, clock))
    finally:
        loop.close()


class RunVectorsTest(unittest.TestCase):
    maxDiff = None

    def test_each_run_does_what_its_vector_says(self) -> None:
        logging.disable(logging.WARNING)
        self.addCleanup(logging.disable, logging.NOTSET)
        for vector in json.loads((ROOT.parent / "run-vectors.json").read_bytes())["vectors"]:
            if "python" in vector.get("languages", ["python"]):
                with self.subTest(vector["name"]):
                    self.assertEqual(traces_of(vector), [run["does"] for run in vector["runs"]])

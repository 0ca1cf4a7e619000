"""Tests what a worker that stops tells a scripted gateway about its jobs."""

import asyncio
import contextlib
import json
import signal
import sys
import threading
from collections.abc import AsyncIterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from unittest import mock

import unibus
from tests import exiting_worker
from tests.harness import TIMEOUT, asynchronous, eventually, next_line, program
from tests.test_socket import RESULTS, ScriptedTest
from unibus.agents import Turn, agent
from unibus.testing import FakeJob

POOLING_SERVER = """
import concurrent.futures, threading, unibus.sync

def handler(job):
    begun.wait()
    service.run()
    pool.submit(str)

begun, pool = threading.Barrier(2), concurrent.futures.ThreadPoolExecutor()
service = unibus.sync.connect().room("r").work("s", handler)
begun.wait()
"""

EXITING_SERVER = """
import atexit, threading, unibus.sync

def handler(job):
    begun.set()
    exiting.wait()
    return job.step("timed", str, timeout=600)

begun, exiting = threading.Event(), threading.Event()
unibus.sync.connect().room("r").work("s", handler)
atexit.register(lambda: exiting.set() or input())
begun.wait()
"""


class WorkerTest(ScriptedTest):
    def setUp(self) -> None:
        super().setUp()
        self.held_methods = {"runs.watch"}
        self.offer: int | None = None
        self.fates: dict[str, str] = {}

    async def answer(self, lines: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.connections.append(writer)
        results: dict[str, object] = {**RESULTS, "hello": self.hello, "steps.store": {"type": "text/plain"}}
        with contextlib.closing(writer), contextlib.suppress(ConnectionError):
            async for line in lines:
                request = json.loads(line)
                method, stream = request["method"], request["params"].get("stream")
                self.methods.append(method)
                if method == "finish":
                    self.fates.setdefault(stream, "failed" if "error" in request["params"] else "done")
                if method == "work":
                    self.offer = request["id"]
                    self.say(method="open", params={"stream": self.offer})
                elif method == "cancel" and stream == self.offer:
                    self.offer = None
                    self.say(id=stream, error={"message": "", "data": {"code": "cancelled"}})
                elif method == "cancel":
                    self.fates.setdefault(stream, "evicted" if self.offer else "released")
                elif method in self.held_methods:
                    self.held.put_nowait(request)
                elif "id" in request:
                    self.say(id=request["id"], result=results.get(method, {}))

    async def give(self, name: str, text: str = "None") -> None:
        await eventually(lambda: self.offer)
        job = {
            "stream": name,
            "id": name.split()[0],
            "service": "s",
            "attempt": 1,
            "submitter": "",
            "stored_steps": 0,
            "type": "",
            "text": text,
        }
        self.say(method="item", params={"stream": self.offer, "value": job})


class OldQueueTest(WorkerTest):
    @asynchronous
    async def test_agent_fails_its_job_at_once_in_a_queue_that_needs_an_upgrade(self) -> None:
        async def reply(turn: Turn) -> list[str]:
            return []

        self.held_methods = {"turns.begin", "finish"}
        async with self.gateway(), unibus.connect() as bus, (await bus.room("r")).work("s", agent(reply)):
            await self.give("job")
            self.say(id=(await self.held.get())["id"], error={"message": "", "data": {"code": "queue-not-upgraded"}})
            finish = await self.held.get()
            self.say(id=finish["id"], result={})
        self.assertEqual((finish["params"]["error"]["code"], finish["params"]["error"]["permanent"]), ("queue-not-upgraded", True))


class FinishTest(WorkerTest):
    @asynchronous
    async def test_only_a_result_that_may_be_refused_asks_for_a_response(self) -> None:
        async def handler(job: unibus.IncomingJob) -> object:
            return results[job.id]

        results = {"none": None, "text": "ü", "json": [1], "typed": unibus.Content(b"", "no type"), "long": "x" * 70_000}
        self.held_methods = {"finish"}
        self.hello["limits"] |= {"line_bytes": 1 << 20, "request_bytes": 1 << 20}
        async with self.gateway(), unibus.connect() as bus, (await bus.room("r")).work("s", handler):
            asking = []
            for name in results:
                await self.give(name)
                if "id" in (finish := await self.held.get()):
                    asking.append(name)
                    self.say(id=finish["id"], result={})
        self.assertEqual((asking, set(self.fates.values())), (["typed", "long"], {"done"}))


class ExitTest(WorkerTest):
    @contextlib.asynccontextmanager
    async def worker(self, code: str, *options: str) -> AsyncIterator[asyncio.subprocess.Process]:
        self.fates, self.offer = {}, None
        async with self.gateway(), program(exiting_worker.__file__, *options) as process:
            await self.give("sound")
            await self.give("odd", code)
            yield process

    @asynchronous
    async def test_exit_in_a_handler_or_step_fails_only_its_attempt(self) -> None:
        async with self.worker("sys.exit()"):
            for code in "interrupt()", "job.step('s', lambda: asyncio.to_thread(sys.exit))", "job.step('s', leave, timeout=600)":
                await self.give(code, code)
            await eventually(lambda: len(self.fates) >= 4)
            self.assertEqual(list(self.fates.values()), ["failed"] * 4)
            self.assertIsNotNone(self.offer)
        with self.assertRaisesRegex(RuntimeError, "SystemExit"):
            await FakeJob("").run(lambda job: job.step("exit", sys.exit))

    @asynchronous
    async def test_handler_that_stops_its_worker_fails_and_others_are_released(self) -> None:
        for code, *options in (
            ["asyncio.gather(nested())"],
            ["[asyncio.create_task(interrupt())]"],
            ["loop.call_soon(sys.exit)"],
            ["loop.stop()"],
            ["bus.aclose(0)"],
            ["job.step('s', lambda: bus.aclose(0))"],
            ["signal_itself()"],
            ["signal_itself()", "drain"],
        ):
            async with self.worker(code, *options) as process:
                await process.wait()
            self.assertEqual(self.fates, {"odd": "failed", "sound": "released"}, code)

    @asynchronous
    async def test_signal_from_outside_is_an_orderly_stop_unless_it_is_of_a_watchdog(self) -> None:
        for code, number, fate in (
            ("hold()", signal.SIGTERM, "released"),
            ("hold()", signal.SIGINT, "released"),
            ("job.step('s', hold)", signal.SIGTERM, "released"),
            ("job.step('s', hold, timeout=600)", signal.SIGTERM, "released"),
            ("loop.call_soon(hold)", signal.SIGTERM, "released"),
            ("print(flush=True)", signal.SIGUSR1, "released"),
            ("print(flush=True)", signal.SIGUSR2, "released"),
            ("hold()", signal.SIGABRT, "failed"),
        ):
            async with self.worker(code, "quit") as process:
                await next_line(process)
                process.send_signal(number)
                await process.wait()
            self.assertEqual(self.fates, {"odd": fate, "sound": "released"}, (code, number))


class DrainTest(WorkerTest):
    @asynchronous
    async def test_bus_waits_for_outcomes_within_the_grace_and_names_the_rest(self) -> None:
        self.held_methods = {"flush"}
        for of_service, of_bus in (0, 9000), (9000, 0):
            async with self.gateway(), unibus.connect() as bus:
                service = await (await bus.room("r")).work("s", unibus.in_thread(lambda job: "done"))
                self.fates.clear()
                await self.give("j")
                await eventually(lambda: self.fates)
                await service.aclose(of_service)
                closing = asyncio.ensure_future(bus.aclose(of_bus))
                flush = await self.held.get()
                with self.assertLogs("unibus") as logs:
                    self.say(id=flush["id"], result={"unstored": [{"id": "j", "service": "s"}]})
                    await closing
            self.assertAlmostEqual(flush["params"]["timeout_ms"] / 1000, 9000, delta=TIMEOUT)
            self.assertIn("job j of 's'", logs.output[0])

    @asynchronous
    async def test_program_that_merely_exits_drains_and_fails_no_job(self) -> None:
        async with self.gateway(), program("-c", EXITING_SERVER) as process:
            await self.give("running")
            await eventually(lambda: self.fates)
            await self.give("late")
            await eventually(lambda: "late" in self.fates)
            await process.communicate(b"\n")
        self.assertEqual((self.fates["running"], self.methods[-1]), ("done", "flush"))
        self.assertIn(self.fates["late"], ("done", "released"))  # by the version of Python

    @asynchronous
    async def test_job_whose_pool_refuses_work_at_the_exit_is_released(self) -> None:
        async with self.gateway(), program("-c", POOLING_SERVER) as process:
            await self.give("j")
            await process.wait()
        self.assertEqual(self.fates, {"j": "released"})


class SlotTest(WorkerTest):
    def setUp(self) -> None:
        super().setUp()
        self.begun: list[str] = []
        self.may_end = threading.Event()
        self.addCleanup(self.may_end.set)

    def block(self, job: Any) -> None:
        self.begun.append(job.id)
        self.may_end.wait()

    async def step(self, job: unibus.IncomingJob) -> None:
        await job.step("block", lambda: asyncio.to_thread(self.block, job=job))

    @contextlib.asynccontextmanager
    async def working(self, handler: Any, concurrency: int = 1) -> AsyncIterator[None]:
        async with self.gateway(), unibus.connect() as self.bus:
            await (await self.bus.room("r")).work("s", handler, concurrency=concurrency)
            await self.give("old")
            await eventually(lambda: self.begun)
            yield
            self.may_end.set()

    async def settle(self) -> None:
        for _ in range(20):
            await self.bus.rooms()

    async def restart(self) -> None:
        self.offer = None
        with self.assertLogs("unibus") as logs:
            self.connections[-1].close()
            await eventually(lambda: "connected again" in str(logs.output))

    async def check_last_job_waits(self, *jobs: str) -> None:
        for job in jobs:
            await self.give(job)
        await self.settle()
        self.assertEqual(self.methods.count("started"), len(jobs))
        self.may_end.set()
        await eventually(lambda: self.fates.get(jobs[-1]) == "done")

    @asynchronous
    async def test_next_gateway_gets_no_offer_while_old_threads_take_all_slots(self) -> None:
        async with self.working(unibus.in_thread(self.block)):
            await self.restart()
            await self.settle()
            self.assertIsNone(self.offer)
            self.may_end.set()
            await eventually(lambda: self.offer)

    @asynchronous
    async def test_jobs_of_the_next_gateway_get_only_the_free_slots(self) -> None:
        async with self.working(self.step, concurrency=2):
            await self.restart()
            await self.check_last_job_waits("first", "second")

    @asynchronous
    async def test_job_does_not_run_beside_its_own_old_thread(self) -> None:
        async with self.working(self.step, concurrency=2):
            await self.restart()
            await self.check_last_job_waits("old again")

    @asynchronous
    async def test_cancelled_job_ends_with_the_thread_of_its_step(self) -> None:
        async with self.working(self.step):
            self.say(method="cancelled", params={"stream": "old", "error": {"message": ""}})
            await self.settle()
            self.assertEqual(self.fates, {})
            self.may_end.set()
            await eventually(lambda: self.fates)

    @asynchronous
    async def test_step_that_outlives_its_handler_keeps_the_slot(self) -> None:
        async def handler(job: unibus.IncomingJob) -> None:
            branch = asyncio.ensure_future(self.step(job))
            await eventually(lambda: branch and job.id in self.begun)

        with mock.patch("unibus._steps.FINISH_SECONDS", 0):
            async with self.working(handler):
                await eventually(lambda: self.fates)
                await self.check_last_job_waits("next")

    @asynchronous
    async def test_step_that_its_handler_has_given_up_keeps_no_slot(self) -> None:
        async def handler(job: unibus.IncomingJob) -> None:
            branch = asyncio.ensure_future(self.step(job))
            await eventually(lambda: job.id in self.begun)
            branch.cancel()

        async with self.working(handler):
            await eventually(lambda: self.fates)
            await self.give("next")
            await eventually(lambda: "next" in self.fates)

    @asynchronous
    async def test_threads_of_steps_that_have_timed_out_hold_up_no_other_work(self) -> None:
        async def handler(job: unibus.IncomingJob) -> None:
            for number in range(33):  # more than the largest pool of asyncio
                with self.fails("step-timeout"):
                    await job.step(f"hang {number}", lambda: asyncio.to_thread(self.block, job), timeout=0.02)
            await job.step("quick", lambda: asyncio.to_thread(int))
            await asyncio.to_thread(int)

        async with self.working(handler):
            await eventually(lambda: self.fates == {"old": "done"})

    @asynchronous
    async def test_each_slot_gets_a_thread(self) -> None:
        async with self.working(self.step, concurrency=33):
            for number in range(32):
                await self.give(f"job{number}")
            await eventually(lambda: len(self.begun) == 33)

    @asynchronous
    async def test_step_uses_the_executor_that_the_program_has_set(self) -> None:
        loop, initializer = asyncio.get_running_loop(), mock.Mock()
        pool = ThreadPoolExecutor(1, initializer=initializer)
        self.addCleanup(pool.shutdown, wait=False)
        with mock.patch.object(loop, "_default_executor", pool):  # later tests share the loop
            async with self.working(self.step):
                initializer.assert_called_once()

"""Handlers whose loops catch every error, and so go on after their runs are over."""

import threading
from collections.abc import Callable
from typing import Any
from unittest.mock import patch

import unibus
from tests.harness import BusTest, Test, asynchronous, eventually, next_line, program, run
from unibus import IncomingJob, sync

DAY = 86400

STUBBORN_WORKER = """
import asyncio, os, sys, unibus
async def handler(job):
    while True:
        try:
            await job.sleep("nap", 86400)
        except:
            pass
async def main():
    async with unibus.connect() as bus:
        queue = await bus.room(sys.argv[1])
        await queue.work("stubborn", handler, concurrency=1, park_at_once=True)
        await queue.submit("stubborn")
        last = await queue.submit("stubborn")
        while (await last.info()).phase != "delayed":
            await asyncio.sleep(0.02)
asyncio.run(main())
print("ended", flush=True)
os.close(2)  # Python reports the handlers that it cannot end
"""


class Loops:
    """Repeats calls until a test has ended, whatever they raise."""

    def __init__(self, test: Test) -> None:
        self.errors: list[type[BaseException]] = []
        self._has_ended = threading.Event()
        self._running: set[object] = set()
        test.addCleanup(lambda: run(eventually(lambda: not self._running)))
        test.addCleanup(self._has_ended.set)

    async def on_loop(self, call: Callable[[], Any]) -> None:
        self._running.add(key := object())
        while not self._has_ended.is_set():
            try:
                await call()
            except BaseException as error:
                self.errors.append(type(error))
        self._running.remove(key)

    def on_thread(self, call: Callable[[], object]) -> None:
        self._running.add(key := object())
        while not self._has_ended.is_set():
            try:
                call()
            except BaseException as error:
                self.errors.append(type(error))
        self._running.remove(key)


class QueueTest(BusTest):
    queue: unibus.Room

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.queue, _ = run(cls.shared_room(queue=True))

    async def check(self, service: str, call: Callable[[Any], Any], phase: str, *, inside_step: bool = False, **options: Any) -> None:
        """Checks that a job with such a loop reaches a phase, and leaves the only slot to the next one."""

        async def on_loop(job: IncomingJob) -> None:
            def loop() -> Any:
                return loops.on_loop(lambda: call(job))

            if job.text:
                await (job.step("outer", loop) if inside_step else loop())

        def on_thread(job: sync.IncomingJob) -> None:
            def loop() -> None:
                loops.on_thread(lambda: call(job))

            if job.text:
                job.step("outer", loop) if inside_step else loop()

        loops = Loops(self)
        for number, handler in enumerate((on_loop, unibus.in_thread(on_thread))):
            name = f"{service}{number}"
            with self.assertLogs("unibus", "WARNING") as logs, patch("unibus._steps._log_once"):
                async with self.queue.work(name, handler, concurrency=1, park_at_once=True):
                    job = await self.queue.submit(name, "loops", **options)
                    await (await self.queue.submit(name)).result()
                    self.assertEqual((await job.info()).phase, phase)
                    await eventually(lambda: any("refused" in line for line in logs.output))
            self.assertEqual(sum(f"job {job.id} (service {name}, attempt 1) has gone on" in line for line in logs.output), 1)

    @asynchronous
    async def test_parked_run(self) -> None:
        await self.check("parked", lambda job: job.sleep("nap", DAY), "delayed")

    @asynchronous
    async def test_parked_run_with_the_loop_inside_a_step(self) -> None:
        await self.check("inside", lambda job: job.sleep("nap", DAY), "delayed", inside_step=True)

    @asynchronous
    async def test_run_that_has_failed(self) -> None:
        await self.check("failed", lambda job: job.ask("ok", ""), "failed")

    @asynchronous
    async def test_steps_alone_after_the_time_limit(self) -> None:
        def work() -> None:
            raise ConnectionError

        def step(job: Any) -> object:
            return job.step("poll", work)

        await self.check("late", step, "failed", time_limit=1, attempts=1)

    @asynchronous
    async def test_program_closes_its_bus_and_ends(self) -> None:
        async with program("-c", STUBBORN_WORKER, self.queue.id) as worker:
            self.assertEqual((await next_line(worker), await worker.wait()), ("ended", 0))

"""Tests workers that are killed, or that block their event loop."""

import signal
import time

import unibus
from tests import killed_worker
from tests.harness import TIMEOUT, BusTest, asynchronous, program, run
from tests.test_queues import HOUR


class KilledWorkerTest(BusTest):
    queue: unibus.Room

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.queue, _ = run(cls.shared_room(queue=True))

    async def run_killed_worker(self) -> str:
        async with program(killed_worker.__file__, self.queue.id) as worker:
            printed, _ = await worker.communicate()
        self.assertEqual(worker.returncode, -signal.SIGKILL)
        return printed.decode()

    def test_each_of_five_steps_runs_once_although_the_worker_is_killed_after_each(self) -> None:
        async def scenario() -> None:
            job = await self.queue.submit("squares", lease=HOUR)
            self.assertEqual([await self.run_killed_worker() for _ in range(5)], [f"ran {number}\n" for number in range(1, 6)])
            async with program(killed_worker.__file__, self.queue.id):
                self.assertEqual((await job.result()).text, "55")

        run(scenario(), 3 * TIMEOUT)  # it starts six gateways

    @asynchronous
    async def test_death_of_the_program_costs_an_attempt(self) -> None:
        job = await self.queue.submit("squares", "poison", lease=HOUR, attempts=1)
        await self.run_killed_worker()
        with self.fails("abandoned"):
            await job.result()


class BlockedLoopTest(BusTest):
    @asynchronous
    async def test_time_limit_does_not_count_while_another_handler_holds_the_loop(self) -> None:
        async def handler(job: unibus.IncomingJob) -> str:
            if job.text == "long":
                time.sleep(2.5)  # noqa: ASYNC251
            return job.text

        queue = await self.alice.create_room(queue=True)
        short = unibus.JobRequest("render", "short", time_limit=2, attempts=1)
        jobs = await queue.submit_all([short, unibus.JobRequest("render", "long"), short, short])
        async with queue.work("render", handler):
            self.assertEqual([(await job.result()).text for job in jobs], ["short", "long", "short", "short"])

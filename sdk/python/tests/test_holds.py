"""Holds, errors, tries and questions in a real queue. What a fake can show is in test_branches.py and test_replays.py."""

import asyncio
import contextlib
import time
from collections.abc import Iterator
from typing import Any
from unittest.mock import Mock, patch

import unibus
from tests.harness import BusTest, asynchronous, eventually, run
from tests.test_branches import first
from unibus import IncomingJob
from unibus._gateway import Gateway
from unibus._gateway_host import GatewayHost

ADVICE = (
    "The step 'card' is not tried again after its error or time-out, since other steps have run after it. "
    "If they do not depend on it, mark them as independent."
)


class QueueTest(BusTest):
    queue: unibus.Room

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.queue, _ = run(cls.shared_room(queue=True))

    @contextlib.contextmanager
    def reported_holds(self) -> Iterator[list[bool]]:
        def record(gateway: Gateway, job: Any, params: dict[str, Any]) -> None:
            if "held" in params:
                holds.append(params["held"])
            note_run(gateway, job, params)

        holds: list[bool] = []
        note_run = Gateway.note_run
        with patch.object(Gateway, "note_run", record):
            yield holds

    async def asked(self, job: unibus.Job, name: str, text: str = "") -> unibus.JobQuestion:
        while True:
            for question in await self.queue.questions():
                if (question.job, question.name) == (job.id, name) and question.text.startswith(text):
                    return question
            await asyncio.sleep(0.02)

    @asynchronous
    async def test_only_the_beginning_and_the_end_of_a_hold_are_reported(self) -> None:
        async def handler(job: IncomingJob) -> None:
            async def second() -> None:
                if job.text:
                    await asyncio.sleep(0.6)
                await job.step("b", has_begun.set)

            has_begun = asyncio.Event()
            await asyncio.gather(job.step("a", has_begun.wait), second())
            if job.attempt == 1:
                raise unibus.RetryAfterError(0)

        async with self.queue.work("held", handler):
            for text, expected in ("", []), ("pauses", [True, False]):
                with self.reported_holds() as holds:
                    await (await self.queue.submit("held", text)).result()
                self.assertEqual(holds, expected)

    @asynchronous
    async def test_final_error_fails_its_job_at_once_with_its_code(self) -> None:
        async def handler(job: IncomingJob) -> None:
            try:
                await job.step("ship", Mock(side_effect=errors[job.text]))
            finally:
                await job.step("refund", int)

        errors = {"failed": ConnectionError(), "busy": unibus.RetryAfterError("busy", "later", 0)}
        with self.assertLogs("unibus"):
            async with self.queue.work("saga", handler):
                for code in errors:
                    job = await self.queue.submit("saga", code)
                    with self.fails(code, "The error of the step 'ship' is final"):
                        await job.result()
                    self.assertEqual((await job.info()).attempts, 1)

    @asynchronous
    async def test_tries_outlast_their_parking_and_take_five_steps(self) -> None:
        def ship() -> None:
            times.append(time.time())
            raise unibus.RetryAfterError(0.3)

        async def handler(job: IncomingJob) -> None:
            with contextlib.suppress(unibus.RetryAfterError):
                await job.step("ship", ship, attempts=9)

        times: list[float] = []
        with self.assertLogs("unibus"), patch.object(GatewayHost, "save", autospec=True, side_effect=GatewayHost.save) as save:
            async with self.queue.work("tries", handler, park_at_once=True):
                job = await self.queue.submit("tries", attempts=1)
                await job.result()
        self.assertIn(len(times), range(6, 10))
        self.assertGreater(times[-1] - times[0], 8 * 0.29)
        self.assertLessEqual(save.call_count, 5)

    @asynchronous
    async def test_stuck_job_keeps_its_attempt_and_goes_on_after_a_correction(self) -> None:
        async def handler(job: IncomingJob) -> int:
            if runs:
                await job.step("added", int, independent=is_corrected)
            runs.append(await job.step("first", int))
            await job.sleep("nap", 0.5)
            return job.attempt

        runs, is_corrected = list[int](), False
        with self.assertLogs("unibus"), patch("unibus._run_replay._MARGIN_SECONDS", 0.1):
            async with self.queue.work("stuck", handler, park_at_once=True):
                job = await self.queue.submit("stuck", attempts=1)
                while True:
                    if reason := (await job.info()).stuck:
                        break
                    await asyncio.sleep(0.02)
                is_corrected = True
                self.assertEqual((await job.result()).json(), 1)
        self.assertIn("begun 'added' without 'first'", reason)

    @asynchronous
    async def test_failure_after_a_replayed_timeout_names_the_step(self) -> None:
        async def handler(job: IncomingJob) -> None:
            paid = asyncio.Event()
            card = asyncio.ensure_future(job.step("card", paid.wait))
            await asyncio.sleep(0.01)  # the step has begun before its time runs
            with contextlib.suppress(asyncio.TimeoutError):
                await asyncio.wait_for(card, 0.1)
            await job.step("invoice", paid.set)
            if job.text == "permanent" and job.attempt == 2:
                raise unibus.PermanentError("declined", "as it is")
            raise unibus.CallError("declined", "é" * 3000) if job.text == "long" else RuntimeError

        with self.assertLogs("unibus") as logs:
            async with self.queue.work("pay", handler):
                texts = "cancelled", "long", "permanent"
                jobs = [await self.queue.submit("pay", text, attempts=2, backoff=0.01) for text in texts]
                await asyncio.gather(*(job.result() for job in jobs), return_exceptions=True)
        cancelled, long, permanent = [(await job.info()).errors for job in jobs]
        self.assertEqual([each.message.endswith(f"\n{ADVICE}") for each in cancelled], [False, True])
        self.assertEqual((long[-1].code, long[-1].message.lstrip("é")), ("declined", f"\n{ADVICE}"))
        self.assertEqual((permanent[-1].message, sum(ADVICE in line for line in logs.output)), ("as it is", 1))

    async def reword_after_an_answer(self, service: str) -> tuple[unibus.Job, unibus.Service]:
        """Returns a job whose first question is open again, beside a wait for ``stop`` and a new wait for ``note``."""

        async def handler(job: IncomingJob) -> int:
            async def approvals() -> None:
                await job.ask("sales", text)
                if service == "acts":
                    await job.step("act", int)
                await job.ask("finance", "Is it cheap?")
                await job.ask("legal", "Is it lawful?")

            new = [job.ask("note", "Anything else?")] if text == "New" else []
            return await first(approvals(), job.wait_for_signal("stop"), *new)

        job, text = await self.queue.submit(service), "Old"
        async with self.queue.work(service, handler):
            for name in "sales", "finance":
                await job.answer("yes", question=(await self.asked(job, name)).id)
            await self.asked(job, "legal")
        text = "New"
        worker = await self.queue.work(service, handler)
        await self.asked(job, "sales", "New")
        await self.asked(job, "note")
        return job, worker

    @asynchronous
    async def test_changed_question_on_which_nothing_rests_blocks_no_signal(self) -> None:
        job, worker = await self.reword_after_an_answer("listens")
        async with worker:
            await job.signal("stop")
            self.assertEqual((await job.result()).json(), 1)

    @asynchronous
    async def test_changed_question_on_which_a_step_rests_holds_a_signal_and_warns(self) -> None:
        job, worker = await self.reword_after_an_answer("acts")
        async with worker:
            with self.assertLogs("unibus", "WARNING") as logs:
                await job.signal("stop")
                await eventually(lambda: logs.output)
            self.assertRegex(logs.output[0], f"{job.id}.*'signal stop' waits for 'ask sales'")
            await job.answer("yes", question=(await self.asked(job, "sales", "New")).id)
            self.assertEqual((await job.result()).json(), 1)

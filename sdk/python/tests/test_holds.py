"""Holds, replayed time-outs and changed questions in a real queue. test_branches.py has those that a fake can show."""

import asyncio
import contextlib
from collections.abc import Iterator
from typing import Any
from unittest.mock import patch

import unibus
from tests.harness import BusTest, asynchronous, eventually, run
from tests.test_branches import first
from unibus import IncomingJob
from unibus._gateway import Gateway

ADVICE = (
    "A native time-out of an earlier run counts as the outcome of the step 'card'. "
    "Put the time-out inside the step's work, where it is an ordinary failure that each attempt tries again."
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
            await asyncio.gather(*(job.step(name, int) for name in ("ab" if job.attempt == 1 else job.text)))
            if job.attempt == 1:
                raise unibus.RetryAfterError(0)

        async with self.queue.work("held", handler):
            for names, expected in ("ab", []), ("a", [True, False]):
                with self.reported_holds() as holds, patch("unibus._run_order._TIMEOUT_SECONDS", 0.5), patch("unibus._run_order._log"):
                    await (await self.queue.submit("held", names)).result()
                self.assertEqual(holds, expected)

    @asynchronous
    async def test_failure_after_a_replayed_timeout_names_the_step(self) -> None:
        async def handler(job: IncomingJob) -> None:
            paid = asyncio.Event()
            card = asyncio.ensure_future(job.step("card", paid.wait))
            await asyncio.sleep(0.01)  # the step has begun before its time runs
            with contextlib.suppress(asyncio.TimeoutError):
                await asyncio.wait_for(asyncio.shield(card) if job.text == "shielded" else card, 0.1)
            await job.step("invoice", paid.set)
            if job.text == "permanent" and job.attempt == 2:
                raise unibus.PermanentError("declined", "as it is")
            raise unibus.CallError("declined", "é" * 3000) if job.text == "long" else RuntimeError

        with self.assertLogs("unibus") as logs:
            async with self.queue.work("pay", handler):
                texts = "cancelled", "shielded", "long", "permanent"
                jobs = [await self.queue.submit("pay", text, attempts=2, backoff=0.01) for text in texts]
                await asyncio.gather(*(job.result() for job in jobs), return_exceptions=True)
        cancelled, shielded, long, permanent = [(await job.info()).errors for job in jobs]
        for errors in cancelled, shielded:
            self.assertEqual([each.message for each in errors], ["RuntimeError", f"RuntimeError\n{ADVICE}"])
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
                await self.asked(job, name)
                await job.answer("yes")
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

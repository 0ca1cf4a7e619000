"""What a replay holds back and for how long, the time-outs that it repeats, and questions that have changed."""

import asyncio
import contextlib
import math
from collections.abc import Callable, Iterator
from typing import Any
from unittest.mock import Mock, patch

import unibus
from tests.harness import TIMEOUT, BusTest, Test, asynchronous, eventually, run
from tests.test_branches import QuietTest, first
from unibus import IncomingJob
from unibus._gateway import Gateway
from unibus._run_past import RunEvent, RunPast
from unibus.testing import FakeJob

ADVICE = (
    "A native time-out of an earlier run counts as the outcome of the step 'card'. "
    "Put the time-out inside the step's work, where it is an ordinary failure that each attempt tries again."
)


def past_of(events: str, stored: str = "") -> RunPast:
    """Reads events such as ``begin a 0, end a 20``. The replay has begun ``a``."""
    parts: list[Any] = [each.split() for each in events.split(",")]
    past = RunPast(stored, [RunEvent(kind, f"1 {name}", int(age)) for kind, name, age in parts])
    past.begin("1 a")
    return past


class BoundsTest(Test):
    def holds(self, past: RunPast, name: str = "a", *, is_step: bool = True, is_limited: bool = False) -> tuple[float | None, ...]:
        """Returns the hold in order, and beside a use that the past lacks."""
        id = f"1 {name}"
        return tuple(past.hold_of(id, open_ids, is_step=is_step, is_limited=lambda: is_limited) for open_ids in ([id], [id, "1 new"]))

    def test_each_cell_of_the_table(self) -> None:
        self.assertEqual(self.holds(past_of("begin a 0, begin b 1, cancel a 3000")), (math.inf, math.inf))
        self.assertEqual(self.holds(past_of("begin a 0, begin b 50, end a 3000")), (math.inf, 3))
        self.assertEqual(self.holds(past_of("begin a 0, begin b 49, end b 2000, end a 3000")), (3, 1))

    def test_semaphore_selects_the_last_cell_for_steps_without_a_cancel(self) -> None:
        self.assertEqual(self.holds(past_of("begin a 0, begin b 50, end a 3000"), is_limited=True), (1, 1))
        self.assertEqual(self.holds(past_of("begin a 0, begin b 50, end a 3000"), is_limited=True, is_step=False), (math.inf, math.inf))
        self.assertEqual(self.holds(past_of("begin a 0, begin b 50, cancel a 3000"), is_limited=True), (math.inf, math.inf))

    def test_uses_without_a_duration(self) -> None:
        self.assertEqual(self.holds(past_of("begin a 0, begin b 1, end a 300"), is_step=False), (math.inf, 1))
        self.assertEqual(self.holds(past_of("begin a 0, begin b 1", stored="a")), (math.inf, 1))
        self.assertEqual(self.holds(past_of("begin a 0, begin b 1")), (1, 1))

    def test_duration_spans_runs(self) -> None:
        self.assertEqual(self.holds(past_of("begin a 500, begin b 510, end b 900, end a 200")), (0.6, 0.6))

    def test_ended_bound_or_new_success_frees_the_batch_but_no_wait_in_order(self) -> None:
        for closing in "end", "fail":
            past = past_of(f"begin a 0, begin b 1, begin c 2, {closing} a 10, end b 20, end c 30, begin d 31, begin e 32, end d 231")
            past.begin("1 b")
            past.close("1 a", has_ended=True) if closing == "fail" else past.release("1 a")
            self.assertEqual(list(past.missed_by("1 a")), [])
            self.assertEqual(self.holds(past, "b"), (None, None))
            self.assertEqual(self.holds(past, "b", is_step=False), (math.inf, None))
            self.assertEqual(self.holds(past, "d"), (0.2, 0.2))


class ReplayTest(QuietTest):
    @asynchronous
    async def test_steps_behind_a_semaphore_are_replayed_in_their_order(self) -> None:
        async def handler(job: IncomingJob) -> None:
            async def item(name: str) -> None:
                async with limit:
                    await job.step(name, lambda: asyncio.sleep(0))
                order.append(name)

            limit, order = asyncio.Semaphore(1 if orders else 4), list[str]()
            await asyncio.gather(*map(item, "abcd"))
            orders.append(order)
            await job.sleep("nap", 1)

        orders: list[list[str]] = []
        await FakeJob("").run(handler)
        self.assertEqual(orders, [list("abcd")] * 2)

    @asynchronous
    async def test_step_is_not_held_for_a_late_one_whose_semaphore_it_occupies(self) -> None:
        async def handler(job: IncomingJob) -> None:
            async def item(name: str, pause: float, work: Callable[[], object]) -> None:
                await asyncio.sleep(pause)
                async with limit:
                    await job.step(name, work)

            limit = asyncio.Semaphore(1 if has_begun.is_set() else 2)  # as if another job had one place in the replay
            await asyncio.gather(item("a", 0, has_begun.wait), item("b", 0.1, has_begun.set))
            await job.sleep("nap", 1)

        has_begun = asyncio.Event()
        await FakeJob("").run(handler)

    @asynchronous
    async def test_late_step_that_cancels_nothing_reopens_no_earlier_timeout(self) -> None:
        async def handler(job: IncomingJob) -> None:
            try:
                action = await asyncio.wait_for(job.step("stock", stock), 0.06)
            except asyncio.TimeoutError:
                action = "refund"
            await job.step(action, int)
            try:
                await asyncio.wait_for(asyncio.shield(job.step("mail", gave_up.wait)), mail_seconds)
            finally:
                gave_up.set()

        fake, gave_up, stock, mail_seconds = FakeJob(""), asyncio.Event(), Mock(side_effect=[asyncio.Future(), "ship"]), 0.01
        with self.assertRaises(asyncio.TimeoutError):
            await fake.run(handler)
        mail_seconds = TIMEOUT
        await fake.run(handler)
        self.assertEqual(list(fake.steps), ["refund", "mail"])


class QueueTest(BusTest):
    queue: unibus.Room

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.queue, _ = run(cls.shared_room(queue=True, flows=True))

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
                with self.reported_holds() as holds:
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
                await job.ask("legal", "Is it lawful?")

            new = [job.ask("note", "Anything else?")] if text == "New" else []
            return await first(approvals(), job.wait_for_signal("stop"), *new)

        job, text = await self.queue.submit(service), "Old"
        async with self.queue.work(service, handler):
            await self.asked(job, "sales")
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

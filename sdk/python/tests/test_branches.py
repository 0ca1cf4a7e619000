"""Waits side by side, races and time-outs. The fakes serve where they can, since a real job parks only after 5 s."""

import asyncio
import contextlib
import functools
import gc
import threading
from collections.abc import Awaitable, Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from unittest.mock import Mock, patch

import unibus
from tests.harness import TIMEOUT, BusTest, Test, asynchronous, eventually, program, run
from unibus import IncomingJob, sync
from unibus.testing import FakeJob

DAY = 86400


async def first(*branches: Awaitable[object], cancels: bool = True) -> int:
    tasks = [asyncio.ensure_future(each) for each in branches]
    done, losers = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
    for task in losers if cancels else ():
        task.cancel()
    return min(map(tasks.index, done))


async def child(job: IncomingJob, name: str) -> str:
    return (await job.join([await job.spawn(name, "child")]))[0].text


def stuck_once() -> Mock:
    delays = [DAY]
    return Mock(side_effect=lambda: asyncio.sleep(delays.pop() if delays else 0, "paid"))


def busy_once() -> Mock:
    return Mock(side_effect=[unibus.RetryAfterError("busy", "try\nlater", 1.5), "paid"])


async def lasting_tasks() -> set[asyncio.Task[Any]]:
    for _ in range(30):
        await asyncio.sleep(0)
    return asyncio.all_tasks()


class QuietTest(Test):
    """Fails on any line in the log that a test does not expect, and on tasks that a run leaves behind."""

    def setUp(self) -> None:
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        stack.enter_context(patch("unibus._steps._log_once"))
        stack.enter_context(self.assertNoLogs("unibus", "WARNING"))
        stack.enter_context(self.assertNoLogs("asyncio", "ERROR"))
        self.tasks = run(lasting_tasks())

    def tearDown(self) -> None:
        self.assertEqual({task for task in run(lasting_tasks()) - self.tasks if not task.done()}, set())
        gc.collect()


class WaitsTest(QuietTest):
    @asynchronous
    async def test_given_things_end_first_and_then_the_earliest_time(self) -> None:
        async def handler(job: IncomingJob) -> None:
            async def then(name: str, wait: Awaitable[object]) -> None:
                await wait
                await job.step(name, int)

            await job.progress("run")
            await asyncio.gather(
                then("survey", job.sleep("long", DAY)),
                then("welcome", job.sleep("short", 2)),
                then("render", child(job, "page")),
                then("ship", job.wait_for_signal("paid")),
                then("refund", job.ask("ok", "Refund?")),
            )

        fake = FakeJob("", children={"child": "text"})
        fake.answer("ok", "yes")
        fake.signal("paid")
        await fake.run(handler)
        self.assertEqual((list(fake.steps), len(fake.reports)), (["refund", "ship", "render", "welcome", "survey"], 6))

    @asynchronous
    async def test_first_of_two_questions_stays_the_winner(self) -> None:
        async def handler(job: IncomingJob, cancels: bool) -> int:
            winner = await first(job.ask("sales", "Agreed?"), job.ask("support", "Agreed?"), cancels=cancels)
            await job.step("late", lambda: fake.answer("sales", "yes"))
            await job.sleep("nap", 1)
            return winner

        for cancels in "true", "false":
            fake = FakeJob(cancels)
            fake.answer("support", "yes")
            self.assertEqual((await fake.run(handler, input=bool)).json(), 1)

    @asynchronous
    async def test_race_that_cannot_end_has_no_winner(self) -> None:
        with patch("unibus.testing._host._ENDLESS_SECONDS", 0), self.assertRaisesRegex(AssertionError, "for ever"):
            await FakeJob("").run(lambda job: first(job.wait_for_signal("a"), job.wait_for_signal("b")))

    @asynchronous
    async def test_reminder_after_a_pause_brings_the_answer(self) -> None:
        async def handler(job: IncomingJob) -> str:
            async def remind() -> None:
                await job.sleep("patience", DAY)
                await asyncio.wait_for(asyncio.sleep(0.05), DAY)
                await job.step("remind", lambda: fake.answer("ok", "yes"))
                await job.sleep("more patience", DAY)

            reminders.append(asyncio.create_task(remind()))
            return (await job.ask("ok", "Refund?")).text

        fake, reminders = FakeJob(""), list[object]()
        self.assertEqual((await fake.run(handler)).text, "yes")

    @asynchronous
    async def test_question_behind_a_lock_is_asked(self) -> None:
        async def handler(job: IncomingJob) -> object:
            async def tool(name: str) -> str:
                async with lock:
                    return (await job.ask(name, "Run?")).text

            lock = asyncio.Lock()
            return await asyncio.gather(job.step("a", lambda: tool("a")), job.step("b", lambda: tool("b")))

        fake = FakeJob("")
        for name in "ab":
            fake.answer(name, name)
        with patch("unibus.testing._host._LEAST_SECONDS", 0):
            self.assertEqual((await fake.run(handler)).json(), ["a", "b"])

    @asynchronous
    async def test_loop_runs_until_its_signal_also_inside_steps(self) -> None:
        async def handler(job: IncomingJob) -> int:
            def race() -> Awaitable[int]:
                return first(job.wait_for_signal("stop"), job.sleep("tick", 60))

            turns = 0
            while await (job.step("race", race) if job.text else race()):
                turns += 1
                if turns == 3:
                    await job.step("enough", lambda: fake.signal("stop"))
            await job.sleep("tick", 1)
            return turns

        for text in "", "inside":
            fake = FakeJob(text)
            self.assertEqual(((await fake.run(handler)).json(), list(fake.sleeps.values())), (3, [60, 60, 60, 60, 1]))

    @asynchronous
    async def test_withdrawn_question_raises_in_each_run(self) -> None:
        async def handler(job: IncomingJob) -> object:
            question = asyncio.create_task(job.ask("ok", "Refund?"))
            await job.sleep("patience", DAY)
            self.assertEqual([await job.withdraw("ok"), await job.withdraw("ok")], [True, False])
            with self.fails("question-withdrawn"):
                await question
            return await job.ask("ok", "And now?", timeout=1)

        await (fake := FakeJob("")).run(handler)
        self.assertEqual([each.text for each in fake.asked], ["Refund?", "And now?"])

    def test_thread_withdraws_the_question_of_another(self) -> None:
        def handler(job: sync.IncomingJob) -> None:
            with ThreadPoolExecutor() as pool:
                question = pool.submit(job.ask, "ok", "Refund?")
                job.step("seen", lambda: asyncio.run(eventually(lambda: fake.asked)))
                self.assertTrue(job.withdraw("ok"))
                with self.fails("question-withdrawn"):
                    question.result()
            job.sleep("nap", 1)

        fake = FakeJob("")
        with patch("unibus._side_tasks._THREAD_SECONDS", TIMEOUT):
            fake.run_sync(handler)

    @asynchronous
    async def test_handler_that_misses_its_parking_is_cancelled(self) -> None:
        async def handler(job: IncomingJob) -> str:
            async def produce() -> None:
                await job.sleep("nap", 1)
                items.put_nowait("item")

            items: asyncio.Queue[str] = asyncio.Queue()
            producers.append(asyncio.create_task(produce()))
            return await items.get()

        producers: list[object] = []
        with patch("unibus._steps._PARKED_SECONDS", 0.01), self.assertLogs("unibus"):
            self.assertEqual((await FakeJob("").run(handler)).text, "item")


class RacesTest(QuietTest):
    @asynchronous
    async def test_wait_that_ends_with_the_handler_wins_no_race_against_a_working_step(self) -> None:
        working, races = asyncio.Event(), []

        async def pay() -> None:
            working.set()
            await asyncio.wait(races)
            await lasting_tasks()

        async def handler(job: IncomingJob) -> None:
            races.append(asyncio.create_task(first(job.wait_for_signal("stop"), job.step("pay", pay))))
            await working.wait()

        job = FakeJob("")
        await job.run(handler)
        self.assertIn("pay", job.steps)

    @asynchronous
    async def test_step_that_works_beside_a_dropped_wait_inside_another_is_stored(self) -> None:
        async def pay() -> None:
            working.set()
            await asyncio.wait(outers)
            await lasting_tasks()
            await fake.step("receipt", int)

        async def handler(job: IncomingJob) -> None:
            outers.append(asyncio.create_task(job.step("outer", lambda: together(job.step("pay", pay), job.sleep("nap", DAY)))))
            await working.wait()
            raise ConnectionError

        for together in asyncio.gather, first:  # noqa: B007 - the handler reads it
            fake, working, outers = FakeJob(""), asyncio.Event(), list[Any]()
            with self.assertRaises(ConnectionError):
                await fake.run(handler)
            self.assertEqual([name for name in fake.steps if "↻" not in name], ["receipt", "pay"])

    @asynchronous
    async def test_race_that_outlives_its_handler_has_the_same_fastest_step(self) -> None:
        async def book(job: IncomingJob) -> None:
            offers = [asyncio.ensure_future(job.step("slow", booked.wait)), asyncio.ensure_future(job.step("fast", int))]
            await job.step(f"book {await first(*offers, cancels=False)}", booked.set)
            await asyncio.wait(offers)
            raise ConnectionError

        async def handler(job: IncomingJob) -> None:
            outers.append(asyncio.gather(job.step("outer", lambda: book(job)), return_exceptions=True))
            await (asyncio.sleep(0) if booked.is_set() else outers[0])
            raise ConnectionError

        fake, booked, outers = FakeJob(""), asyncio.Event(), list[Any]()
        for _ in range(2):
            with self.assertRaises(ConnectionError):
                await fake.run(handler)
        self.assertEqual(list(fake.steps), ["fast", "book 1", "slow"])

    @asynchronous
    async def test_replay_has_the_same_fastest_step(self) -> None:
        async def handler(job: IncomingJob) -> None:
            winner = await first(job.step("slow", booked.wait), job.step("fast", int), cancels=False)
            await job.step(f"book {winner}", booked.set)
            await job.sleep("nap", 1)

        booked = asyncio.Event()
        await (fake := FakeJob("")).run(handler)
        self.assertEqual(list(fake.steps), ["fast", "book 1", "slow"])

    @asynchronous
    async def test_native_timeout_fires_again(self) -> None:
        async def handler(job: IncomingJob) -> str:
            try:
                paid = await asyncio.wait_for(job.step("card", card), 0.05)
            except asyncio.TimeoutError:
                paid = await job.step("invoice", lambda: "invoice")
            await job.sleep("nap", 1)
            return str(paid)

        card = stuck_once()
        self.assertEqual((await FakeJob("").run(handler)).text, "invoice")

    @asynchronous
    async def test_timeout_that_fails_the_attempt_does_not_bind_the_next(self) -> None:
        async def handler(job: IncomingJob) -> object:
            try:
                return await asyncio.wait_for(job.step("pay", lambda: job.step("card", card)), seconds)
            except asyncio.TimeoutError:
                if job.text:
                    await job.step("log", int, independent=True)
                raise

        for text in "", "logs":
            fake, card, seconds = FakeJob(text), stuck_once(), 0.05
            with self.assertRaises(asyncio.TimeoutError):
                await fake.run(handler)
            card, seconds = Mock(return_value="paid"), TIMEOUT
            self.assertEqual((await fake.run(handler)).text, "paid")

    @asynchronous
    async def test_timer_that_fires_only_in_a_replay_leaves_the_job_stuck(self) -> None:
        async def handler(job: IncomingJob) -> None:
            card = asyncio.create_task(job.step("card", int))
            await asyncio.sleep(0)
            if fake.sleeps:
                card.cancel()
            await asyncio.wait([card])
            with contextlib.suppress(Exception):
                await (job.step("invoice", int) if card.cancelled() else job.sleep("nap", 1))

        fake = FakeJob("")
        with self.assertLogs("unibus"), self.assertRaisesRegex(unibus.CallError, "replay-diverged") as caught:
            await fake.run(handler)
        self.assertEqual((type(caught.exception), list(fake.steps)), (unibus.CallError, ["card"]))

    @asynchronous
    async def test_removed_branch_leaves_the_job_stuck_after_a_paced_replay(self) -> None:
        async def handler(job: IncomingJob) -> None:
            await asyncio.gather(job.sleep("a", 1), *([] if fake.steps else [job.step("b", int)]))
            for name in "xy":
                await job.sleep(name, 1)

        fake = FakeJob("")
        with patch("unibus._run_replay._MARGIN_SECONDS", 0.01), self.assertLogs("unibus") as logs, self.fails("replay-diverged", "'b'"):
            await fake.run(handler)
        self.assertEqual((["first pace" in line for line in logs.output], list(fake.sleeps)), ([True], ["a"]))

    @asynchronous
    async def test_step_keeps_its_own_timeout_and_refuses_a_wait(self) -> None:
        async def handler(job: IncomingJob) -> None:
            with self.fails("step-timeout"):
                await job.step("card", card, timeout=0.01)
            with self.fails("step-overlap"):
                await job.step("tool", lambda: job.sleep("inside", 1), timeout=DAY)
            await job.sleep("nap", await job.step("quick", lambda: 1, timeout=DAY))

        card = stuck_once()
        await FakeJob("").run(handler)
        card.assert_called_once()

    @asynchronous
    async def test_thread_that_outlives_its_timeout_begins_no_step(self) -> None:
        def handler(job: sync.IncomingJob) -> None:
            def card() -> None:
                late.wait(TIMEOUT)
                with contextlib.suppress(sync.CancelledError):
                    job.step("receipt", int)
                ended.set()

            with self.fails("step-timeout"):
                job.step("card", card, timeout=0.01)
            late.set()
            ended.wait(TIMEOUT)
            job.sleep("nap", 1)

        late, ended = threading.Event(), threading.Event()
        await (fake := FakeJob("")).run(unibus.in_thread(handler))
        self.assertEqual(list(fake.steps), ["card ↻failed"])

    @asynchronous
    async def test_retry_error_is_kept_once_the_handler_goes_on(self) -> None:
        async def handler(job: IncomingJob) -> object:
            with self.assertRaises(unibus.RetryAfterError) as caught:
                await job.step("pay", pay, keep_failure=True)
            await job.step("model", int)
            await job.sleep("nap", 1)
            paid = await job.step("pay", pay, keep_failure=True)
            await job.sleep("nap", 1)
            return [*caught.exception.args, paid]

        pay = busy_once()
        self.assertEqual((await FakeJob("").run(handler)).json(), ["busy", "try\nlater", 1.5, "paid"])

    @asynchronous
    async def test_retry_error_that_is_logged_and_raised_lets_the_work_run_again(self) -> None:
        async def handler(job: IncomingJob) -> object:
            try:
                return await job.step("pay", pay, keep_failure=True)
            except unibus.RetryAfterError as error:
                await job.step("log", int)
                if job.text == "wrapped":
                    raise unibus.CallError("busy", "") from error
                raise (error if job.text == "same" else unibus.RetryAfterError("busy", "", 1)) from None

        for text in "same", "wrapped", "new":
            fake, pay = FakeJob(text), busy_once()
            with self.fails("busy"):
                await fake.run(handler)
            self.assertEqual((await fake.run(handler)).text, "paid")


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

        fake, gave_up, stock, mail_seconds = FakeJob(""), asyncio.Event(), Mock(side_effect=[asyncio.Future(), "ship"]), 0.06
        with self.assertRaises(asyncio.TimeoutError):
            await fake.run(handler)
        mail_seconds = TIMEOUT
        await fake.run(handler)
        self.assertEqual(list(fake.steps), ["refund", "mail"])


ASKING_WORKER = """
import asyncio, sys, unibus
async def main():
    async def handler(job):
        await asyncio.gather(job.ask("ok", "Refund?"), job.wait_for_signal("go"))
    async with unibus.connect() as bus:
        queue = await bus.room(sys.argv[1])
        await queue.work("killed", handler, concurrency=1)
        await bus.run()
asyncio.run(main())
"""


class QueueTest(BusTest):
    queue: unibus.Room

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.queue, _ = run(cls.shared_room(queue=True))

    async def asked(self, job: unibus.Job, *names: str) -> list[unibus.JobQuestion]:
        """Waits until exactly these questions of a job are open."""
        while True:
            questions = [each for each in await self.queue.questions() if each.job == job.id]
            if tuple(each.name for each in questions) == names:
                return questions
            self.assertNotEqual((await job.info()).phase, "failed")
            await asyncio.sleep(0.02)

    @asynchronous
    async def test_cancel_withdraws_a_question_and_a_drain_does_not(self) -> None:
        async def handler(job: IncomingJob) -> object:
            winner = await first(job.ask("sales", "Agreed?"), job.ask("support", "Agreed?"), job.sleep("patience", DAY))
            return [winner, (await job.ask("boss", "Agreed?")).text, job.attempt]

        job = await self.queue.submit("either")
        with self.assertNoLogs("unibus", "WARNING"):
            async with self.queue.work("either", handler):
                _, support = await self.asked(job, "sales", "support")
                await job.answer("yes", question=support.id)
                await self.asked(job, "boss")
            async with self.queue.work("either", handler):
                [boss] = await self.asked(job, "boss")
                await job.answer("fine", question=boss.id)
                self.assertEqual((await job.result()).json(), [1, "fine", 1])

    @asynchronous
    async def test_loop_lends_its_slot_and_hears_its_signal(self) -> None:
        async def handler(job: IncomingJob) -> None:
            while job.text and await first(job.wait_for_signal("stop"), job.sleep("tick", 0.05)):
                await job.step("poll", lambda: polls.append(1))

        polls: list[int] = []
        with patch("unibus._steps._log_once"):
            async with self.queue.work("loop", handler, concurrency=1):
                job = await self.queue.submit("loop", "loops")
                await eventually(lambda: len(polls) > 2)
                await (await self.queue.submit("loop")).result()
                await job.signal("stop")
                await job.result()

    @asynchronous
    async def test_replay_reads_several_pages_in_any_order_and_may_leave_a_step_out(self) -> None:
        async def handler(job: IncomingJob) -> object:
            names = "abcdefghijkl" if job.attempt == 1 else "kaebjcidhfg"
            values = [await job.step(name, functools.partial(str, f"{name}{job.attempt}" * 50_000)) for name in names]
            if job.attempt == 1:
                raise unibus.RetryAfterError("again", "", 0)
            return "".join(value[-2:] for value in values)

        with self.assertNoLogs("unibus", "WARNING"):
            async with self.queue.work("pages", handler):
                result = await (await self.queue.submit("pages")).result()
        self.assertEqual(result.text, "k1a1e1b1j1c1i1d1h1f1g1")

    @asynchronous
    async def test_idle_run_loses_no_attempt_when_it_is_killed(self) -> None:
        async def handler(job: IncomingJob) -> object:
            answer, _ = await asyncio.gather(job.ask("ok", "Refund?"), job.wait_for_signal("go"))
            return [answer.text, job.attempt]

        job = await self.queue.submit("killed")
        async with program("-c", ASKING_WORKER, self.queue.id) as worker:
            await self.asked(job, "ok")
            await self.asked(await self.queue.submit("killed"), "ok")  # has the only slot, so the first run is idle
            worker.kill()
            async with self.queue.work("killed", handler):
                await job.signal("go")
                await job.answer("yes")
                self.assertEqual(((await job.result()).json(), (await job.info()).errors), (["yes", 1], ()))

"""Stored errors, replays that take another path, and the tries of a step, on fakes."""

import asyncio
import contextlib
import functools
import threading
from collections import Counter
from collections.abc import Awaitable, Callable
from concurrent.futures import ThreadPoolExecutor, wait
from dataclasses import replace
from typing import Any
from unittest.mock import Mock, patch

import unibus
from tests.harness import TIMEOUT, Test, asynchronous
from tests.test_branches import DAY, first
from unibus import IncomingJob, sync
from unibus._run_notes import RunEvent
from unibus._step_tries import FailedTry, StepTries
from unibus.testing import FakeJob
from unibus.testing._host import FakeHost

Handler = Callable[[IncomingJob], Awaitable[object]]


class Response:
    def __init__(self) -> None:
        self.status_code = 402

    def json(self) -> object:
        return {}


class DeclinedError(Exception):
    def __init__(self, *, reason: str) -> None:
        super().__init__("declined")
        self.reason, self.response = reason, Response()


class JobTest(Test):
    """Has one job, whose steps record their effects. Its holds are short."""

    def setUp(self) -> None:
        self.job = FakeJob("")
        self.effects: list[str] = []
        self.tries = Counter[str]()
        self.failures: dict[str, int] = {}
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        stack.enter_context(patch("unibus._run_replay._MARGIN_SECONDS", 0.2))
        self.log = stack.enter_context(patch("logging.Logger.handle"))

    @property
    def events(self) -> list[RunEvent]:
        return self.job._attempt.events

    def work(self, name: str) -> None:
        self.tries[name] += 1
        if self.tries[name] <= self.failures.get(name, 0):
            raise DeclinedError(reason=f"{name} {self.tries[name]}")
        self.effects.append(name)

    async def act(self, name: str, **options: Any) -> None:
        await self.job.step(name, functools.partial(self.work, name), **options)

    async def pay(self) -> None:
        try:
            await self.act("card")
        except DeclinedError:
            await self.act("invoice")

    async def pay_and_ship(self, job: IncomingJob) -> None:
        await self.pay()
        await self.act("ship")

    async def attempts(self, handler: Handler, most: int = 5) -> int:
        """Returns the number of the attempt that succeeds."""
        for attempt in range(1, most):
            with contextlib.suppress(DeclinedError, KeyError):
                await self.job.run(handler)
                return attempt
        await self.job.run(handler)
        return most

    async def fails_for_good(self, handler: Handler, kind: type[Exception] = DeclinedError) -> bool:
        self.log.reset_mock()
        with self.assertRaises(kind):
            await self.job.run(handler)
        return any("is final, since other steps" in call.args[0].getMessage() for call in self.log.call_args_list)


class ErrorsTest(JobTest):
    @asynchronous
    async def test_caught_error_comes_again_with_its_class_and_data(self) -> None:
        async def handler(job: IncomingJob) -> object:
            with self.assertRaises(DeclinedError) as caught:
                await self.act("card")
            await job.sleep("nap", 1)
            await self.act("invoice")
            await self.act("ship")
            return [caught.exception.reason, caught.exception.response.status_code]

        self.failures = {"card": 1, "ship": 1}
        self.assertFalse(await self.fails_for_good(handler))
        self.assertEqual(((await self.job.run(handler)).json(), self.effects), (["card 1", 402], ["invoice", "ship"]))

    @asynchronous
    async def test_error_after_which_no_step_has_run_is_tried_again(self) -> None:
        async def handler(job: IncomingJob) -> None:
            try:
                await self.act("upload")
            except DeclinedError:
                await self.act("alert", independent=True)
                await job.sleep("nap", 1)
                raise

        self.failures = {"upload": 1}
        self.assertEqual((await self.attempts(handler), self.effects), (2, ["alert", "upload"]))

    @asynchronous
    async def test_saga_fails_for_good_in_its_first_attempt_and_stays_undone(self) -> None:
        async def handler(job: IncomingJob) -> None:
            try:
                await self.act("ship")
            except DeclinedError as error:
                await self.act("refund")
                raise KeyError from error

        self.failures = {"ship": 1}
        self.assertEqual([await self.fails_for_good(handler, KeyError) for _ in range(2)], [True, True])
        self.assertEqual(self.effects, ["refund"])

    @asynchronous
    async def test_blocking_saga_fails_for_good_but_not_by_the_context_of_another_error(self) -> None:
        def handler(job: sync.IncomingJob) -> None:
            try:
                job.step("ship", lambda: self.work("ship"))
            except DeclinedError:
                job.step("refund", lambda: self.work("refund"))
                raise

        self.failures = {"ship": 1, "refund": 1}
        self.assertEqual([await self.fails_for_good(unibus.in_thread(handler)) for _ in range(2)], [False, True])
        self.assertEqual(self.effects, ["refund"])

    @asynchronous
    async def test_undo_beside_rivals_is_final_after_a_probe(self) -> None:
        async def handler(job: IncomingJob) -> None:
            _, error = await asyncio.gather(self.act("hotel"), self.act("flight"), return_exceptions=True)
            if error:
                await self.act("release")
                raise error

        self.failures = {"flight": 1}
        self.assertEqual([await self.fails_for_good(handler) for _ in range(2)], [False, True])
        self.assertEqual(self.effects, ["hotel", "release"])

    @asynchronous
    async def test_step_that_becomes_independent_frees_the_error_before_it(self) -> None:
        async def handler(job: IncomingJob) -> None:
            try:
                await self.act("upload")
            except DeclinedError:
                await self.act("alert", independent=is_corrected)
                raise

        self.failures, is_corrected = {"upload": 1}, False
        self.assertTrue(await self.fails_for_good(handler))
        is_corrected = True
        await self.job.run(handler)
        self.assertEqual(self.effects, ["alert", "upload"])

    @asynchronous
    async def test_batch_behind_a_limiter_is_mended_by_one_further_attempt(self) -> None:
        async def handler(job: IncomingJob) -> None:
            async def item(name: str) -> None:
                async with limit:
                    await self.act(name)

            limit = asyncio.Semaphore(3)
            for error in await asyncio.gather(*map(item, names), return_exceptions=True):
                if error:
                    raise error

        names = [f"call {number:02}" for number in range(30)]
        self.failures = dict.fromkeys(names[3:23], 1)
        self.assertEqual((await self.attempts(handler), sorted(self.effects)), (2, names))

    @asynchronous
    async def test_pool_of_threads_mends_its_batch_and_keeps_its_fallback(self) -> None:
        def batch(job: sync.IncomingJob) -> None:
            with ThreadPoolExecutor(3) as pool:
                for future in [pool.submit(job.step, name, functools.partial(self.work, name)) for name in "abcdef"]:
                    future.result()

        def fallback(job: sync.IncomingJob) -> None:
            with ThreadPoolExecutor() as pool:
                if pool.submit(job.step, "card", lambda: self.work("card")).exception():
                    pool.submit(job.step, "invoice", lambda: self.work("invoice")).result()
            self.work("outside")

        self.failures = {"b": 1, "c": 1, "card": 1, "outside": 1}
        for handler in batch, fallback:
            self.job = FakeJob("")
            await self.attempts(unibus.in_thread(handler))
        self.assertEqual(sorted(self.effects), [*"abcdef", "invoice", "outside"])

    @asynchronous
    async def test_fallback_inside_an_unfinished_step_outlasts_a_probe(self) -> None:
        async def order() -> None:
            await self.pay()
            await self.job.sleep("nap", 1)
            self.work("outside")

        async def handler(job: IncomingJob) -> None:
            with contextlib.suppress(DeclinedError):
                return await job.step("order", order)
            raise KeyError

        self.failures = {"card": 1, "outside": 1}
        self.assertEqual((await self.attempts(handler), self.effects), (2, ["invoice", "outside"]))

    @asynchronous
    async def test_fallback_does_not_start_once_a_neighbour_has_failed_the_attempt(self) -> None:
        async def late_card() -> None:
            await asyncio.sleep(0.01)
            await self.pay()

        for branch in self.pay, lambda: self.job.step("outer", late_card):
            self.job, self.effects, self.tries, self.failures = FakeJob(""), [], Counter(), {"card": 1, "other": 1}
            await self.attempts(lambda job: asyncio.gather(branch(), self.act("other")))  # noqa: B023
            self.assertIn(sorted(self.effects), (["card", "other"], ["invoice", "other"]))

    @asynchronous
    async def test_error_that_cannot_serve_the_handler_passes_every_catch(self) -> None:
        def handler(job: sync.IncomingJob) -> None:
            with contextlib.suppress(BaseException):
                try:
                    job.step("card", lambda: self.work("card"))
                except DeclinedError as error:
                    error.response.json()
            with contextlib.suppress(BaseException):
                job.sleep("nap", 1)
                job.step("ship", lambda: self.work("ship"))

        self.failures = {"card": 1}
        with self.fails("replay-diverged", "response.json"):
            await self.job.run(unibus.in_thread(handler))
        self.events[:] = [replace(event, error=event.error.replace("DeclinedError", "RenamedError")) for event in self.events]
        with self.fails("replay-diverged", "cannot restore the error of 'card'"):
            await self.job.run(unibus.in_thread(handler))
        self.assertEqual(self.effects, [])

    @asynchronous
    async def test_catch_that_misses_its_error_after_a_deployment_leaves_the_job_stuck(self) -> None:
        self.failures = {"card": 1, "ship": 1}
        with self.assertRaises(DeclinedError):
            await self.job.run(self.pay_and_ship)
        with self.fails("replay-diverged", "the error of 'card' without 'invoice'"):
            await self.job.run(lambda job: self.act("card"))


class DivergenceTest(JobTest):
    async def deploy(self, old: list[str], new: Handler, *, stuck: str = "") -> None:
        """Runs some steps until the attempt fails, and then other code."""

        async def handler(job: IncomingJob) -> None:
            for name in old:
                await self.act(name)
            raise KeyError

        with self.assertRaises(KeyError):
            await self.job.run(handler)
        with self.fails("replay-diverged", stuck) if stuck else contextlib.nullcontext():
            await self.job.run(new)

    @asynchronous
    async def test_other_path_starts_nothing_and_is_marked_once(self) -> None:
        await self.deploy(["pack", "courier"], self.acting("pack", "post"), stuck="begun 'post' without 'courier'")
        noted = list(self.events)
        with self.fails("replay-diverged"):
            await self.job.run(self.acting("pack", "post"))
        self.assertEqual((self.events, noted[-1].kind), (noted, "pace"))
        await self.job.run(self.acting("pack", "courier", "bill"))
        self.assertEqual(self.effects, ["pack", "courier", "bill"])

    def acting(self, *names: str) -> Handler:
        """Returns a handler of steps. Those that end with a question mark are independent."""

        async def handler(job: IncomingJob) -> None:
            for name in names:
                await (job.sleep(name, 1) if name == "nap" else self.act(name.rstrip("?"), independent=name.endswith("?")))

        return handler

    @asynchronous
    async def test_added_step_goes_on_once_it_is_independent_and_leaves_the_others_binding(self) -> None:
        await self.deploy(["a", "b"], self.acting("added", "a", "b"), stuck="begun 'added' without 'a'")
        await self.job.run(self.acting("added?", "a", "b", "nap"))
        with self.fails("replay-diverged", "begun 'c' without 'b'"):
            await self.job.run(self.acting("added?", "a", "c"))
        self.assertEqual(self.effects, ["a", "b", "added"])

    @asynchronous
    async def test_loop_over_unsent_rows_goes_on_once_its_steps_are_independent(self) -> None:
        await self.deploy(["m0", "m1"], self.acting("m2", "m3", "report"), stuck="begun 'm2' without 'm0'")
        await self.job.run(self.acting("m2?", "m3?", "report", "nap"))
        self.assertEqual(self.effects, ["m0", "m1", "m2", "m3", "report"])

    @asynchronous
    async def test_independent_step_alone_accepts_no_other_path(self) -> None:
        await self.deploy(["courier"], self.acting("log?", "post"), stuck="begun 'post' without 'courier'")
        with self.fails("replay-diverged"):
            await self.job.run(self.acting("log?", "post"))

    @asynchronous
    async def test_removed_step_is_left_out_before_a_stored_one(self) -> None:
        await self.deploy(["a", "removed", "b"], self.acting("a", "b", "c"))
        self.assertEqual(self.effects, ["a", "removed", "b", "c"])

    @asynchronous
    async def test_children_may_be_joined_in_another_order(self) -> None:
        async def handler(job: IncomingJob) -> None:
            children = [await job.spawn(name, "child") for name in "ab"]
            await job.join(reversed(children) if self.effects else children)
            await self.act("report")
            await job.sleep("nap", 1)

        self.job = FakeJob("", children={"child": "done"})
        await self.job.run(handler)
        self.assertEqual(self.effects, ["report"])

    @asynchronous
    async def test_step_that_has_failed_the_attempt_may_be_replaced(self) -> None:
        self.failures = {"primary": 1}
        await self.fails_for_good(self.acting("a", "primary"))
        await self.job.run(self.acting("a", "backup"))
        self.assertEqual(self.effects, ["a", "backup"])

    @asynchronous
    async def test_time_out_on_a_pool_fires_again(self) -> None:
        def handler(job: sync.IncomingJob) -> None:
            with ThreadPoolExecutor() as pool:
                card = pool.submit(job.step, "card", lambda: billed.wait(TIMEOUT))
                sides.append(bool(wait([card], 0.5).done))
                if not sides[-1]:
                    pool.submit(job.step, "invoice", billed.set).result()
            job.sleep("nap", 1)

        billed, sides = threading.Event(), list[bool]()
        with patch("unibus._run_replay._MARGIN_SECONDS", TIMEOUT):
            await self.job.run(unibus.in_thread(handler))
        self.assertEqual(sides, [False, False])

    @asynchronous
    async def test_cached_step_of_a_concurrent_branch_may_be_left_out(self) -> None:
        async def handler(job: IncomingJob) -> None:
            async def cached() -> None:
                if "token" not in self.effects:
                    await self.act("token")

            await asyncio.gather(self.act("read"), cached())
            for name in "xy":
                await job.sleep(name, 1)
                await self.act(f"after {name}")

        await self.job.run(handler)
        self.assertEqual((self.effects, [event.kind for event in self.events].count("pace")), (["read", "token", "after x", "after y"], 1))

    @asynchronous
    async def test_new_step_that_waits_is_neither_timed_out_nor_dropped(self) -> None:
        async def timed(job: IncomingJob) -> None:
            with contextlib.suppress(asyncio.TimeoutError):
                await asyncio.wait_for(self.act("added"), 0.01)
            await self.act("a")

        async def detached(job: IncomingJob) -> None:
            await first(self.act("added"), asyncio.sleep(0), cancels=False)

        for handler in timed, detached:
            self.job = FakeJob("")
            await self.deploy(["a"], handler, stuck="begun 'added' without 'a'")

    @asynchronous
    async def test_timer_that_only_a_hold_lets_fire_is_cured_by_the_pace(self) -> None:
        async def handler(job: IncomingJob) -> None:
            async def pay() -> None:
                await job.step("prepare", lambda: asyncio.sleep(1.4))
                try:
                    await asyncio.wait_for(job.step("card", card), 0.8)
                except asyncio.TimeoutError:
                    await self.act("invoice")

            async def remind() -> None:
                await asyncio.sleep(1.5)
                await has_begun.wait()
                await job.step("remind", reminded.set)

            await asyncio.gather(pay(), remind())
            await job.sleep("nap", 1)

        async def card() -> None:
            has_begun.set()
            await reminded.wait()

        has_begun, reminded = asyncio.Event(), asyncio.Event()
        with patch("unibus._run_replay._MARGIN_SECONDS", TIMEOUT):
            await self.job.run(handler)
        self.assertEqual((self.effects, "pace" in [event.kind for event in self.events]), ([], True))

    @asynchronous
    async def test_time_out_that_cancels_nothing_does_not_outlast_its_attempt(self) -> None:
        async def handler(job: IncomingJob) -> None:
            _, late = await asyncio.wait([asyncio.ensure_future(job.step("card", alerted.wait))], timeout=seconds)
            if late:
                await job.step("alert", int, independent=True)
                alerted.set()
                await asyncio.wait(late, timeout=None if job.text else 0)
                raise KeyError

        for text in "", "awaits the step":
            job, alerted, seconds = FakeJob(text), asyncio.Event(), 0.05
            with self.assertRaises(KeyError):
                await job.run(handler)
            seconds = DAY
            with patch("unibus._run_replay._MARGIN_SECONDS", DAY):
                await job.run(handler)


class OldWorkersTest(JobTest):
    def given(self, events: str, *stored: str) -> None:
        """Reads events of 0.7.0, such as ``begin a, end a``."""
        self.job = FakeJob("", steps=dict.fromkeys(stored))
        parts: list[Any] = [each.split() for each in events.split(",")]
        self.events.extend(RunEvent(kind, f"1 {name}", 0) for kind, name in parts)

    @asynchronous
    async def test_old_steps_do_not_bind(self) -> None:
        self.given("begin courier, end courier", "courier")
        await self.job.run(lambda job: self.act("post"))
        self.assertEqual(self.effects, ["post"])

    @asynchronous
    async def test_old_failure_works_again_and_then_has_its_error(self) -> None:
        async def handler(job: IncomingJob) -> None:
            await self.pay()
            await job.sleep("nap", 1)

        self.given("begin card, fail card, begin invoice, end invoice", "invoice")
        self.failures = {"card": 1}
        await self.job.run(handler)
        self.assertEqual((self.tries, self.effects), ({"card": 1}, []))

    @asynchronous
    async def test_old_step_makes_no_error_final_that_an_old_worker_would_try_again(self) -> None:
        async def handler(job: IncomingJob) -> None:
            try:
                await self.act("upload")
            except DeclinedError:
                await self.act("alert")
                await job.sleep("nap", 1)
                raise

        self.given("begin upload, fail upload, begin alert, end alert", "alert")
        self.failures = {"upload": 1}
        self.assertFalse(await self.fails_for_good(handler))
        await self.job.run(handler)
        self.assertEqual(self.effects, ["upload"])

    @asynchronous
    async def test_kept_retry_is_raised_again(self) -> None:
        self.given("begin pay, fail pay")
        self.events.append(RunEvent("keep", "1 pay", 0, error="1500\nbusy\ntry\nlater"))
        with self.assertRaises(unibus.RetryAfterError) as caught:
            await self.job.run(lambda job: self.act("pay", keep_failure=True))
        self.assertEqual(caught.exception.args, ("busy", "try\nlater", 1.5))

    @asynchronous
    async def test_value_of_an_old_worker_wins_over_a_stored_error(self) -> None:
        self.failures = {"card": 1, "ship": 1}
        await self.fails_for_good(self.pay_and_ship)
        await self.job.step("card", int)
        await self.job.run(lambda job: asyncio.gather(self.act("card"), self.act("receipt")))
        self.assertEqual(self.effects, ["invoice", "receipt"])


class TriesTest(JobTest):
    @property
    def seconds(self) -> float:
        return self.job._attempt.flows.clock.now

    @asynchronous
    async def test_pauses_double_and_store_no_step(self) -> None:
        self.failures = {"ship": 3}
        await self.job.run(lambda job: self.act("ship", attempts=5, backoff=2))
        self.assertEqual((self.tries, self.seconds, self.job.steps, self.job.sleeps), ({"ship": 4}, 2 + 4 + 8, {"ship": None}, {}))

    def test_blocking_handler_gets_the_last_error_and_each_attempt_has_all_tries(self) -> None:
        self.failures = {"ship": 9}
        for attempt in 1, 2:
            with self.assertRaises(DeclinedError) as caught:
                self.job.run_sync(lambda job: job.step("ship", lambda: self.work("ship"), attempts=3))
            self.assertEqual((caught.exception.reason, self.seconds), (f"ship {3 * attempt}", 3 * attempt))

    @asynchronous
    async def test_last_error_is_final_after_its_fallback(self) -> None:
        async def handler(job: IncomingJob) -> None:
            try:
                await self.act("card", attempts=2)
            except DeclinedError:
                await self.act("invoice", attempts=2)
            await job.sleep("nap", 1)

        self.failures = {"card": 2, "invoice": 3}
        self.assertEqual((await self.attempts(handler), self.effects, self.tries["card"]), (2, ["invoice"], 2))

    @asynchronous
    async def test_error_may_give_the_pause_or_end_the_tries(self) -> None:
        work = Mock(side_effect=[unibus.RetryAfterError(DAY), unibus.PermanentError("declined"), "paid"])
        with self.fails("declined"):
            await self.job.run(lambda job: job.step("pay", work, attempts=5))
        self.assertEqual((work.call_count, self.seconds), (2, DAY))

    @asynchronous
    async def test_only_the_last_time_out_or_failure_is_kept(self) -> None:
        async def handler(job: IncomingJob) -> None:
            with self.fails("step-timeout"):
                await job.step("slow", slow, attempts=2, timeout=0.01)
            with self.fails("failed", "DeclinedError"):
                await self.act("card", attempts=2, keep_failure=True)
            await job.sleep("nap", 1)

        slow, self.failures = Mock(side_effect=lambda: asyncio.sleep(DAY)), {"card": 2}
        await self.job.run(handler)
        self.assertEqual((slow.call_count, self.tries, list(self.job.steps)), (2, {"card": 2}, ["slow ↻failed", "card ↻failed"]))

    @asynchronous
    async def test_each_of_many_steps_side_by_side_saves_at_most_five_times(self) -> None:
        self.failures = dict.fromkeys("ab", 11)
        with patch.object(FakeHost, "save") as save:
            await self.job.run(lambda job: asyncio.gather(*(self.act(name, attempts=12, backoff=5) for name in "ab")))
        self.assertEqual((sorted(self.effects), self.tries), (["a", "b"], {"a": 12, "b": 12}))
        self.assertIn(save.call_count, range(5, 11))

    @asynchronous
    async def test_added_independent_step_has_its_tries(self) -> None:
        async def handler(job: IncomingJob) -> None:
            with self.assertRaises(DeclinedError):
                await self.act("added", attempts=3, backoff=60, independent=True)
            await self.act("a")

        self.failures = {"added": 9}
        await self.job.run(lambda job: self.act("a"))
        await self.job.run(handler)
        self.assertEqual(self.tries, {"a": 1, "added": 3})

    @asynchronous
    async def test_pause_may_lose_a_race(self) -> None:
        async def handler(job: IncomingJob) -> int:
            winner = await first(self.act("card", attempts=9, backoff=60), job.sleep("patience", 90))
            await self.act("invoice")
            await job.sleep("nap", DAY)
            return winner

        self.failures = {"card": 2}
        self.assertEqual(((await self.job.run(handler)).json(), self.effects), (1, ["invoice"]))

    @asynchronous
    async def test_next_try_repeats_no_inner_step_and_none_follows_a_final_error(self) -> None:
        async def both() -> None:
            await asyncio.gather(self.act("quick"), self.job.step("slow", lambda: asyncio.sleep(0.02, self.work("slow"))))

        async def order() -> None:
            await self.pay()
            await self.act("ship")

        async def handler(job: IncomingJob) -> None:
            await job.step("both", both, attempts=2)
            await job.step("order", order, attempts=2)

        self.failures = {"quick": 1, "card": 1, "ship": 1}
        self.assertEqual((await self.attempts(handler), self.effects), (2, ["slow", "quick", "invoice", "ship"]))

    def test_clock_counts_the_tries_that_were_not_saved(self) -> None:
        for is_fixed, seconds, number in (False, 0, 6), (False, 31, 6), (False, 32, 7), (False, 96, 8), (True, 96, 12), (False, DAY, 19):
            tries = StepTries(19, 1)
            tries.count(FailedTry(5, 0, 16_000, is_fixed, 4, is_replayed=True), seconds * 1000, follows_failed_attempt=False)
            failed = tries.fail(unibus.RetryAfterError("busy", "as planned", 16) if is_fixed else None, 0)
            self.assertEqual(failed and (failed.number, failed.needs_save), (number, False))

    @asynchronous
    async def test_wrong_options_are_refused(self) -> None:
        for options in {"attempts": 0}, {"attempts": 1001}, {"attempts": 2.0}, {"backoff": -1}:
            with self.assertRaises(ValueError):
                await self.job.run(lambda job: self.act("a", **options))  # noqa: B023

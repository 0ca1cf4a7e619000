"""Undos on fake jobs. UndoWorkersIT runs them in a queue."""

import asyncio
import functools

import unibus
import unibus.sync
from tests.harness import Test, asynchronous
from unibus.testing import FakeJob


class UndosTest(Test):
    def setUp(self) -> None:
        super().setUp()
        self.job = FakeJob("")
        self.effects: list[str] = []

    def do(self, name: str) -> str:
        self.effects.append(f"+{name}")
        return name

    def undo(self, name: str) -> None:
        self.effects.append(f"-{name}")

    async def reserve(self, job: unibus.IncomingJob, name: str) -> None:
        await job.step(name, lambda: self.do(name), undo=self.undo)

    async def assert_ends(self, handler: unibus.JobHandler, code: str, effects: str) -> None:
        with self.fails(code):
            await self.job.run(handler)
        self.assertEqual(" ".join(self.effects), effects)

    @asynchronous
    async def test_cancel_undoes_the_fallback_of_a_stored_error_and_starts_nothing(self) -> None:
        def card() -> None:
            self.effects.append("card")
            raise ConnectionError

        async def handler(job: unibus.IncomingJob) -> None:
            await self.reserve(job, "a")
            try:
                await job.step("card", card)
            except ConnectionError:
                await self.reserve(job, "invoice")
            await job.sleep("pause", 3600)
            try:
                await self.reserve(job, "b")
                await job.wait_for_signal("confirm")
            except (unibus.JobSleep, asyncio.CancelledError):
                await self.reserve(job, "fallback")

        with self.assertRaises(AssertionError):
            await self.job.run(handler)
        self.job.cancel()
        for _ in range(2):
            await self.assert_ends(handler, "cancelled", "+a card +invoice +b -b -invoice -a")

    @asynchronous
    async def test_cancel_lets_a_step_with_an_undo_finish(self) -> None:
        async def work() -> str:
            self.job.cancel()
            await asyncio.sleep(0.01)
            return self.do("a")

        async def handler(job: unibus.IncomingJob) -> None:
            await job.step("a", work, undo=self.undo)
            self.effects.append("ship")

        await self.assert_ends(handler, "cancelled", "+a -a")

    @asynchronous
    async def test_final_failure_undoes_all_branches(self) -> None:
        async def later(job: unibus.IncomingJob) -> None:
            await self.reserve(job, "a")
            await job.sleep("pause", 1)
            await self.reserve(job, "c")
            self.effects.append("tail")
            raise unibus.PermanentError("sold-out", "nothing is left")

        async def handler(job: unibus.IncomingJob) -> None:
            await asyncio.gather(job.sleep("long", 3600), later(job), self.reserve(job, "b"))

        await self.assert_ends(handler, "sold-out", "+a +b +c tail -c -b -a")

    @asynchronous
    async def test_undo_has_the_tries_of_its_step_and_the_next_run_goes_on(self) -> None:
        def undo() -> None:
            self.effects.append("try")
            if self.effects.count("try") < 3:
                raise unibus.CallError("busy", "try again")

        async def handler(job: unibus.IncomingJob) -> None:
            await self.reserve(job, "a")
            await job.step("b", str, attempts=2, backoff=3600, undo=undo)
            await self.reserve(job, "c")
            raise unibus.PermanentError("sold-out", "nothing is left")

        with self.assertLogs("unibus"):
            await self.assert_ends(handler, "busy", "+a +c -c try try")
        await self.assert_ends(handler, "sold-out", "+a +c -c try try try -a")

    @asynchronous
    async def test_handler_that_succeeds_undoes_nothing(self) -> None:
        async def handler(job: unibus.IncomingJob) -> None:
            await self.reserve(job, "a")
            with self.fails("invalid-undo"):
                await job.step("outer", lambda: self.reserve(job, "inner"))
            with self.fails("invalid-undo", "independent"):
                await job.step("optional", str, independent=True, undo=lambda: None)
            with self.fails("invalid-undo", "wait after that step"):
                await job.step("slow", lambda: job.sleep("nap", 30), undo=lambda: None)
            with self.assertRaisesRegex(TypeError, "no value before that step"):
                booking: str = await job.step("book", lambda: self.do("book"), undo=lambda: self.undo(booking))

        await self.job.run(handler)
        self.assertEqual(self.effects, ["+a"])

    @asynchronous
    async def test_missing_undo_fails_until_the_handler_has_it_again(self) -> None:
        async def handler(job: unibus.IncomingJob) -> None:
            await self.reserve(job, "a")
            await self.reserve(job, "b")
            await job.wait_for_signal("confirm")

        with self.assertRaises(AssertionError):
            await self.job.run(handler)
        self.job.cancel()
        await self.assert_ends(lambda job: self.reserve(job, "b"), "undo-missing", "+a +b -b")
        await self.assert_ends(lambda job: job.step("a", str), "undo-missing", "+a +b -b")
        await self.assert_ends(lambda job: job.step("a", str, undo=lambda: job.step("inner", str)), "invalid-undo", "+a +b -b")
        await self.assert_ends(handler, "cancelled", "+a +b -b -a")

    def test_undos_in_a_blocking_loop_get_their_own_items(self) -> None:
        def handler(job: unibus.sync.IncomingJob) -> None:
            for item in "a", "b":
                job.step(item, functools.partial(self.do, item), undo=lambda: self.undo(item))  # noqa: B023
            raise unibus.PermanentError("sold-out", "nothing is left")

        with self.fails("sold-out"):
            self.job.run_sync(handler)
        self.assertEqual(self.effects, ["+a", "+b", "-b", "-a"])

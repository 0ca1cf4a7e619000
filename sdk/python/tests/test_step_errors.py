"""What a worker logs about a handler, and what follows when unibus refuses a value or an argument."""

import asyncio
import contextlib
import copy
from datetime import timedelta
from unittest.mock import Mock, patch

import unibus
from tests.harness import SMALL, BusTest, Test, asynchronous
from unibus import sync
from unibus.testing import FakeJob


class FakeStepErrorsTest(Test):
    def test_errors_need_no_code(self) -> None:
        for error, arguments in [
            (unibus.PermanentError("no such order"), ("failed", "no such order")),
            (unibus.PermanentError(message="no such order"), ("failed", "no such order")),
            (unibus.PermanentError("no such order", "17"), ("failed", "no such order: 17")),
            (unibus.PermanentError(), ("failed", "the handler has failed")),
            (unibus.PermanentError("expired"), ("failed", "expired")),
            (unibus.CallError("declined"), ("declined", "declined")),
            (unibus.CallError("declined", ""), ("declined", "")),
            (unibus.RetryAfterError("too busy", 30), ("failed", "too busy", 30)),
            (unibus.RetryAfterError("too busy", delay=timedelta(minutes=1)), ("failed", "too busy", 60)),
            (unibus.RetryAfterError(0), ("failed", "the handler has failed", 0)),
        ]:
            self.assertEqual(copy.copy(error).args, arguments)
        with self.assertRaisesRegex(TypeError, "seconds"):
            unibus.RetryAfterError("too busy")

    def test_step_keeps_a_failure_that_has_no_text(self) -> None:
        class DeclinedError(Exception):
            def __str__(self) -> str:
                raise AttributeError("response")

        def handler(job: sync.IncomingJob) -> None:
            with self.assertRaisesRegex(unibus.PermanentError, "DeclinedError"):
                job.step("card", work, keep_failure=True)
            job.sleep("nap", 1)

        work = Mock(side_effect=DeclinedError)
        FakeJob("").run_sync(handler)
        work.assert_called_once()

    @asynchronous
    async def test_long_step_beside_a_sleep_runs_once(self) -> None:
        async def handler(job: unibus.IncomingJob) -> None:
            await asyncio.gather(job.sleep("nap", 1), job.step("render", work))

        work = Mock(side_effect=lambda: asyncio.sleep(0.1))
        with patch("unibus._steps.FINISH_SECONDS", 0.01):
            await FakeJob("").run(handler)
        work.assert_called_once()

    @asynchronous
    async def test_stop_iteration_on_a_thread_fails_its_step(self) -> None:
        async def handler(job: unibus.IncomingJob) -> None:
            with self.assertRaisesRegex(RuntimeError, "StopIteration"):
                await job.step("first", lambda: asyncio.to_thread(lambda: next(iter(""))))

        await FakeJob("").run(handler)

    @asynchronous
    async def test_wait_is_delayed_by_a_busy_task_and_not_by_those_that_await_it(self) -> None:
        async def handler(job: unibus.IncomingJob) -> None:
            async def ask() -> None:
                await asyncio.sleep(0.05)
                await job.step("ask", lambda: len(fake.reports))

            await job.progress("run")
            await asyncio.wait_for(asyncio.gather(job.sleep("nap", 1), ask()), 600)

        with patch("unibus.testing._fakes._BRANCH_SECONDS", 600), self.assertNoLogs("unibus"):
            fake = FakeJob("")
            await fake.run(handler)
        self.assertEqual(fake.steps, {"ask": 1})

    @asynchronous
    async def test_late_step_is_logged_and_an_undo_is_not(self) -> None:
        async def nap(job: unibus.IncomingJob) -> None:
            try:
                await job.sleep("nap", 1)
            finally:
                await job.step("undo", int)

        async def handler(job: unibus.IncomingJob) -> None:
            await asyncio.gather(nap(job), return_exceptions=True)
            await job.step("late", int)

        with self.assertLogs("unibus") as logs:
            await FakeJob("").run(handler)
        (line,) = logs.output
        self.assertRegex(line, "^ERROR.*'late'.*before the wait")


class StepErrorsTest(BusTest):
    @asynchronous
    async def test_failure_names_its_job_in_the_log_and_its_innermost_step_in_the_story(self) -> None:
        async def handler(job: unibus.IncomingJob) -> None:
            try:
                await job.step("order", lambda: job.step("charge", lambda: 1 / 0))
            except ZeroDivisionError as error:
                self.assertEqual((error.args, vars(error)), (("division by zero",), {}))
                raise KeyError from (error if job.attempt == 1 else None)

        queue = await self.alice.create_room(queue=True, history=SMALL)
        with self.assertLogs("unibus") as logs:
            async with queue.work("order", handler):
                job = await queue.submit("order", "", attempts=2, backoff=0.01)
                with self.fails("failed"):
                    await job.result()
        errors = [error.message for error in (await job.info()).errors]
        self.assertRegex(errors[0], r"^KeyError\n  at handler .*\nThe step 'charge' has thrown this error\.$")
        self.assertRegex(errors[1], r"^KeyError\n  at handler .*$")
        self.assertIn(f"job {job.id} (service order, attempt 1) has failed", logs.output[0])

    @asynchronous
    async def test_worker_fails_a_wrong_argument_at_once(self) -> None:
        async def handler(job: unibus.IncomingJob) -> None:
            with contextlib.suppress(ZeroDivisionError):
                await job.step("divide", lambda: 1 / 0)
            await job.sleep("nap", 0)
            if job.text == "emit":
                await job.emit("x" * (25 << 20))
            await (job.wait_for_signal("go", allow=["alice"]) if job.text == "allow" else job.sleep("back", -1))

        queue = await self.alice.create_room(queue=True, history=SMALL)
        with self.assertLogs("unibus"):
            async with queue.work("careless", handler):
                for text, cause in ("allow", "invalid-params"), ("sleep", "not -1"), ("emit", "line-too-long"):
                    job = await queue.submit("careless", text, backoff=0.01)
                    with self.fails("failed", cause):
                        await job.result()
                    self.assertEqual((await job.info()).attempts, 1)

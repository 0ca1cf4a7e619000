import asyncio
import contextlib
import threading
from collections.abc import AsyncIterator, Callable
from concurrent.futures import Future, ThreadPoolExecutor
from unittest.mock import patch

import unibus
import unibus.sync
from tests.harness import HOME, TIMEOUT, Test, asynchronous, eventually, script
from tests.test_refusals import Loops
from unibus.testing import FakeCall, FakeJob, FakeValues, TestBus


class FakesTest(Test):
    @asynchronous
    async def test_call_keeps_the_parts_of_the_reply(self) -> None:
        async def handler(call: unibus.IncomingCall) -> AsyncIterator[unibus.Payload]:
            async for part in call:
                yield part
            yield f"{call.caller.name} {call.headers['lang']} {call.time_left}"

        call = FakeCall("a", b"\xff", headers={"Lang": "de"}, name="bob")
        self.assertEqual(await call.run(handler), unibus.Content(b"a\xffbob de None", "text/plain"))
        self.assertEqual(call.sent[1], unibus.Content(b"\xff"))

    @asynchronous
    async def test_job_gives_result_or_error(self) -> None:
        async def handler(job: unibus.IncomingJob) -> str:
            if job.attempt > 1:
                raise unibus.CallError("again", job.id)
            return job.text.upper()

        self.assertEqual((await FakeJob("a").run(handler)).text, "A")
        with self.fails("again", "7"):
            await FakeJob("a", id="7", attempt=2).run(handler)

    @asynchronous
    async def test_job_keeps_its_steps_through_a_sleep(self) -> None:
        async def handler(job: unibus.IncomingJob) -> str:
            await job.progress(job.headers["lang"])
            total = await job.step("a", lambda: 0) + await job.step("b", lambda: len(fake.reports))
            await job.sleep("nap", 3600)
            return str(total)

        fake = FakeJob("", headers={"Lang": "de"}, steps={"a": 40})
        self.assertEqual((await fake.run(handler)).text, "41")
        self.assertEqual((fake.steps, fake.sleeps, fake.reports), ({"a": 40, "b": 1}, {"nap": 3600}, ["de", "de"]))
        with self.assertRaisesRegex(TypeError, "'set' must return bytes or a JSON value"):
            await fake.step("set", lambda: {1})

    @asynchronous
    async def test_cancel_of_a_job_reaches_its_handler(self) -> None:
        async def handler(job: unibus.IncomingJob) -> None:
            fake.cancel("time-limit")
            await asyncio.Event().wait()

        fake = FakeJob("")
        with self.fails("time-limit"):
            await fake.run(handler)


class FrozenClockTest(Test):
    def frozen(self, test: Callable[[], object]) -> object:
        """Runs a test on a thread, whose time-out needs no clock of Python."""
        outcome: Future[object] = Future()

        def run() -> None:
            try:
                outcome.set_result(test())
            except BaseException as error:
                outcome.set_exception(error)

        with patch("time.monotonic", lambda: 1000.0):
            threading.Thread(target=run, daemon=True).start()
            return outcome.result(TIMEOUT)

    def test_wait_ends_beside_a_step_and_beside_a_branch(self) -> None:
        async def handler(job: unibus.IncomingJob) -> str:
            async def wait() -> None:
                await job.wait_for_signal("go")
                signalled.set()

            signalled = asyncio.Event()
            await asyncio.gather(wait(), job.step("work", signalled.wait))
            return "done"

        fake = FakeJob("")
        fake.signal("go")
        with patch("unibus.testing._host._LEAST_SECONDS", 0.02):
            self.assertEqual(self.frozen(lambda: asyncio.run(fake.run(handler)).text), "done")

    def test_time_out_of_a_step_and_hold_of_a_replay_end(self) -> None:
        async def handler(job: unibus.IncomingJob) -> None:
            with contextlib.suppress(unibus.PermanentError):
                await job.step("stuck", asyncio.Event().wait, timeout=0.01)
            await asyncio.gather(*(job.step(name, int) for name in ("a" if fake.sleeps else "ab")))
            await job.sleep("nap", 1)

        fake = FakeJob("")
        self.frozen(lambda: asyncio.run(fake.run(handler)))
        self.assertEqual(list(fake.steps), ["stuck ↻failed", "a", "b"])

    def test_threads_wait_side_by_side(self) -> None:
        def handler(job: unibus.sync.IncomingJob) -> None:
            with ThreadPoolExecutor() as pool:
                list(pool.map(job.sleep, "ab", (1, 2)))

        fake = FakeJob("")
        self.frozen(lambda: fake.run_sync(handler))
        self.assertEqual(fake.sleeps, {"a": 1, "b": 2})

    def test_watch_of_values_times_out(self) -> None:
        with FakeValues().blocking.watch() as changes, self.assertRaisesRegex(TimeoutError, "."):
            self.frozen(lambda: changes.next(timeout=0.01))


class RefusalsTest(Test):
    @asynchronous
    async def test_job_goes_on_and_later_calls_pause_and_raise_as_before(self) -> None:
        async def on_loop(job: unibus.IncomingJob) -> str:
            if not fake.sleeps:
                await loops.on_loop(lambda: job.sleep("nap", 1))
            return "done"

        def on_thread(job: unibus.sync.IncomingJob) -> str:
            if not fake.sleeps:
                loops.on_thread(lambda: job.sleep("nap", 1))
            return "done"

        for handler in on_loop, unibus.in_thread(on_thread):
            fake, loops = FakeJob(""), Loops(self)
            with self.assertLogs("unibus", "WARNING") as logs:
                self.assertEqual((await fake.run(handler)).text, "done")
                self.assertGreaterEqual(len(loops.errors), 2001)
                await eventually(lambda: len(loops.errors) > 2003)  # noqa: B023
            self.assertEqual([fake.id in line for line in logs.output if "refused" in line], [True])
            self.assertIs(loops.errors[-1], unibus.JobSleep)

    @asynchronous
    async def test_task_that_outlives_its_handler_leaves_the_loop_free(self) -> None:
        async def handler(job: unibus.IncomingJob) -> None:
            tasks.append(asyncio.create_task(loops.on_loop(lambda: job.step("poll", int))))

        loops, tasks = Loops(self), list[object]()
        with self.assertLogs("unibus", "WARNING"):
            await FakeJob("").run(handler)
            await eventually(lambda: len(loops.errors) > 2000)


class TestBusTest(Test):
    def test_says_why_there_is_no_node(self) -> None:
        with self.fails("test-node", "Install unibus"):
            TestBus(executable=HOME / "absent").profile("alice")
        with self.fails("test-node", "there is no Java"):
            TestBus(executable=script("echo there is no Java >&2")).profile("alice")

    def test_each_bus_has_its_own_users(self) -> None:
        with TestBus() as one, TestBus() as other:
            with self.fails("test-node", "letters, digits"):
                one.profile("a\nuser b")
            self.assertEqual(one.profile("alice"), one.profile("alice"))
            self.assertNotEqual(one.profile("alice"), other.profile("alice"))

    @asynchronous
    async def test_makes_a_queue(self) -> None:
        with TestBus() as bus:
            async with bus.queue("testing.jobs", "alice") as (queue,):
                self.assertEqual((await queue.stats()).services, ())

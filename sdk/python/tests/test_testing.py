import asyncio
from collections.abc import AsyncIterator

import unibus
from tests.harness import HOME, Test, asynchronous, script
from unibus.testing import FakeCall, FakeJob, TestBus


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

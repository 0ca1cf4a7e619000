import asyncio
import random
from collections.abc import AsyncIterator

import unibus
from tests.harness import BusTest, asynchronous, eventually, run


async def echo(call: unibus.IncomingCall) -> AsyncIterator[unibus.Content]:
    async for part in call:
        yield part


class Endless:
    """A handler that sends one part, and then waits to be cancelled."""

    def __init__(self) -> None:
        self.started = asyncio.Event()
        self.ended = asyncio.Event()

    async def __call__(self, call: unibus.IncomingCall) -> AsyncIterator[str]:
        try:
            self.started.set()
            yield "first"
            await asyncio.Event().wait()
        finally:
            self.ended.set()


class CallsTest(BusTest):
    caller: unibus.Room
    worker: unibus.Room

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.caller, cls.worker = run(cls.shared_room())

    @asynchronous
    async def test_worker_reads_on_after_its_half_close(self) -> None:
        async def store(call: unibus.IncomingCall) -> None:
            await call.send("ready")
            await call.finish()
            with self.fails("invalid-request", "no part can follow"):
                await call.send("more")
            raise unibus.CallError("full", f"no space for {await call.text()}")

        async with self.worker.serve("store", store):
            call = self.caller.call("store", half_close=True)
            self.assertEqual([part.text async for part in call], ["ready"])
            await call.finish("late")
            with self.fails("full", "no space for late"):
                await call.ended()

    @asynchronous
    async def test_call_goes_to_the_named_instance(self) -> None:
        async with self.worker.serve("twice", echo), self.caller.serve("twice", echo):
            first = (await self.caller.request("twice")).worker.id
            self.assertEqual({(await self.caller.request("twice", instance=first)).worker.id for _ in range(20)}, {first})

    @asynchronous
    async def test_function_replies_and_knows_its_caller(self) -> None:
        async def greet(call: unibus.IncomingCall) -> str:
            assert 0 < (call.time_left or 0) <= 30
            return f"{await call.text()}, {call.caller.name}{call.headers['mark']}"

        async with self.worker.serve("greet", greet):
            reply = await self.caller.request("greet", "Hello", headers={"mark": "!"})
        self.assertEqual((reply.text, reply.worker.endpoint), ("Hello, alice!", self.bob.endpoint))

    @asynchronous
    async def test_both_sides_talk_in_turn(self) -> None:
        async with self.worker.serve("echo", echo), self.caller.call("echo") as call:
            for part in unibus.Content(b"one", "text/plain"), unibus.Content(b"\xff\0", "image/png"):
                await call.send(part)
                self.assertEqual(await anext(call), part)
            await call.finish("last")
            self.assertEqual([part.text async for part in call], ["last"])
            self.assertEqual(call.worker and call.worker.name, "bob")

    @asynchronous
    async def test_long_lines_pass_both_ways(self) -> None:
        body = random.Random(2).randbytes(5 << 20)
        async with self.worker.serve("whole", unibus.IncomingCall.read):
            self.assertTrue((await self.caller.request("whole", body)).data == body)

    @asynchronous
    async def test_errors_keep_their_codes(self) -> None:
        async def refuse(call: unibus.IncomingCall) -> None:
            raise unibus.CallError("not-found", "no such build")

        async with self.worker.serve("refuse", refuse):
            with self.fails("conflict"):
                await self.worker.serve("refuse", refuse)
            with self.assertRaisesRegex(unibus.CallError, "no such build") as caught:
                await self.caller.request("refuse")
        self.assertEqual((caught.exception.code, caught.exception.ran), ("not-found", "yes"))

    @asynchronous
    async def test_caller_who_is_not_allowed_learns_that_nothing_ran(self) -> None:
        async with self.worker.serve("private", echo, allow=[self.bob.endpoint]):
            with self.assertRaises(unibus.CallError) as caught:
                await self.caller.request("private")
        self.assertEqual((caught.exception.code, caught.exception.ran), ("not-allowed", "no"))
        with self.assertRaisesRegex(ValueError, "empty"):
            self.worker.serve("private", echo, allow=[])

    @asynchronous
    async def test_exception_is_logged_and_only_its_class_reaches_the_caller(self) -> None:
        async def crash(call: unibus.IncomingCall) -> AsyncIterator[str]:
            yield "before"
            raise KeyError("secret")

        with self.assertLogs("unibus", "ERROR") as log:
            async with self.worker.serve("crash", crash), self.caller.stream("crash") as parts:
                self.assertEqual((await anext(parts)).text, "before")
                with self.assertRaisesRegex(unibus.CallError, r"KeyError.*\[failed]") as caught:
                    await anext(parts)
        self.assertNotIn("secret", caught.exception.message)
        self.assertIn("secret", log.output[0])

    @asynchronous
    async def test_outcome_that_the_gateway_refuses_fails_the_call(self) -> None:
        async def odd(call: unibus.IncomingCall) -> unibus.Content:
            return unibus.Content(b"", "not a\ntype")

        with self.assertLogs("unibus", "ERROR"):
            async with self.worker.serve("odd", odd):
                with self.fails("failed"):
                    await self.caller.request("odd")

    @asynchronous
    async def test_cancelling_the_task_cancels_the_handler(self) -> None:
        handler = Endless()
        async with self.worker.serve("cancelled", handler):
            request = asyncio.create_task(self.caller.request("cancelled", timeout=None))
            await handler.started.wait()
            request.cancel()
            await handler.ended.wait()
        self.assertTrue(request.cancelled())

    @asynchronous
    async def test_leaving_the_loop_cancels_the_handler(self) -> None:
        handler = Endless()
        async with self.worker.serve("left", handler):
            parts = self.caller.stream("left")
            async for _ in parts:
                break
            await handler.ended.wait()
            with self.fails("cancelled", "ended early"):
                await anext(parts, None)

    @asynchronous
    async def test_deadline_cancels_the_handler(self) -> None:
        handler = Endless()
        async with self.worker.serve("late", handler):
            async with self.caller.stream("late", wait=True) as parts:  # a deadline during the search for a worker is no-worker
                await anext(parts)
            await handler.ended.wait()
            handler.started.clear()
            handler.ended.clear()
            with self.fails("deadline"):
                await self.caller.request("late", timeout=0.3)
            await eventually(lambda: handler.ended.is_set() or not handler.started.is_set())

    @asynchronous
    async def test_closed_service_cancels_what_outlasts_its_grace(self) -> None:
        service = await self.worker.serve("closing", Endless())
        async with self.caller.stream("closing") as parts:
            await anext(parts)
            await service.aclose(grace=0)
            with self.fails("cancelled"):
                await anext(parts)
        await service.run()

    @asynchronous
    async def test_slow_reader_slows_the_sender_in_both_directions(self) -> None:
        part, parts = bytes(128 << 10), 128
        sent = 0

        async def send_all() -> None:
            nonlocal sent
            while sent < parts:
                await call.send(part)
                sent += 1
            await call.finish()

        async with self.worker.serve("flow", echo), self.caller.call("flow") as call:
            sender = asyncio.create_task(send_all())
            await eventually(lambda: sent >= 16)
            await asyncio.wait([sender], timeout=1)
            self.assertLess(sent, parts // 2)
            self.assertEqual(sum([len(each.data) async for each in call]), parts * len(part))
            await sender

    @asynchronous
    async def test_presence_shows_services(self) -> None:
        offer = unibus.ServiceInfo(name="shown", description="Echoes", capacity=3, takes_jobs=False)
        async with self.caller.presence() as changes, self.worker.serve("shown", echo, description="Echoes", concurrency=3):
            change = await anext(each async for each in changes if offer in each.instance.services)
            self.assertIn(change.instance, await self.caller.present())


class JobsTest(BusTest):
    @asynchronous
    async def test_job_waits_for_its_worker_and_keeps_its_outcome(self) -> None:
        async def shout(job: unibus.IncomingJob) -> str:
            if not job.text:
                raise unibus.PermanentError("empty", "nothing to shout")
            return f"{job.submitter_name}: {job.text.upper()}"

        room, bobs = await self.shared_room(queue=True)
        job, empty = await room.submit("shout", "hello", key="first"), await room.submit("shout")
        self.assertEqual((await job.info()).state, "waiting")
        async with bobs.work("shout", shout):
            result = await (await room.job(job.id)).result()
            with self.fails("empty", "nothing to shout"):
                await empty.result()
        self.assertEqual((result.text, result.worker, result.attempt), ("alice: HELLO", self.bob.endpoint, 1))
        self.assertEqual({(each.key, each.state) for each in await room.jobs("done", "failed")}, {("first", "done"), (None, "failed")})

import asyncio
import contextlib
import contextvars
import signal
import threading
from collections.abc import Iterator

import unibus
from tests.harness import BusTest, asynchronous, eventually, run

span = contextvars.ContextVar("span", default="")
hooked = threading.local()
ended: list[tuple[unibus.Operation, BaseException | None]] = []


@contextlib.contextmanager
def trace(operation: unibus.Operation) -> Iterator[None]:
    token = span.set(f"{operation.headers.get('span', span.get())}/{operation.kind}")
    operation.headers["span"] = hooked.span = span.get()
    failure = None
    try:
        yield
    except BaseException as error:  # tries to suppress it
        failure = error
    span.reset(token)
    ended.append((operation, failure))
    if operation.service == "bad-hook":
        raise KeyError


async def tell_span(incoming: object) -> str:
    return span.get()


class HookTest(BusTest):
    bus: unibus.Bus
    room: unibus.Room

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.bus = run(unibus.connect(hook=trace, wait=True).__aenter__())
        cls.addClassCleanup(lambda: run(cls.bus.aclose()))
        cls.room = run(cls.bus.create_room("hooked", queue=True))

    def setUp(self) -> None:
        ended.clear()

    @asynchronous
    async def test_hook_carries_a_context_through_calls_and_overlapping_streams(self) -> None:
        span.set("test")
        streams = [self.room.stream("span"), self.room.call("span")]
        self.assertEqual((span.get(), ended), ("test", []))
        async with self.room.serve("span", tell_span):
            replies = [await self.room.request("span"), *[part for stream in streams async for part in stream]]
        self.assertEqual([reply.text for reply in replies], ["test/call/serve"] * 3)
        self.assertEqual([(each.room, each.peer, error) for each, error in ended], [("hooked", self.bus.endpoint, None)] * 6)

    @asynchronous
    async def test_hook_surrounds_a_job_on_the_thread_of_its_handler(self) -> None:
        def handler(job: unibus.sync.IncomingJob) -> str:
            job.sleep("nap", 0.1)
            return str(hooked.span)

        async with self.room.work("job", unibus.in_thread(handler)):
            jobs = [await self.room.submit("job"), *await self.room.submit_all([unibus.JobRequest("job")])]
            self.assertEqual([(await job.result()).text for job in jobs], ["/submit/work"] * 2)
        seen = {(each.kind, each.attempt, error) for each, error in ended if each.job_id == jobs[0].id}
        self.assertEqual(seen, {("submit", None, None), ("work", 1, None)})

    @asynchronous
    async def test_added_headers_are_dropped_outside_a_queue(self) -> None:
        room = await self.bus.create_room(history=True)
        async with room.work("job", tell_span):
            self.assertEqual((await (await room.submit("job")).result()).text, "/work")

    @asynchronous
    async def test_hook_sees_errors_and_changes_no_outcome(self) -> None:
        async def refuse(call: unibus.IncomingCall) -> None:
            raise unibus.CallError("refused", "no")

        async with self.room.serve("refuse", refuse):
            with self.fails("refused"):
                await self.room.request("refuse")
            with self.fails("refused"):
                await anext(self.room.stream("refuse"))
        await self.room.stream("absent").aclose()
        self.assertEqual([getattr(error, "code", None) for _, error in ended], ["refused"] * 4 + ["cancelled"])
        with self.assertLogs("unibus", "ERROR"):
            await self.room.submit("bad-hook")


class WaitingTest(BusTest):
    @asynchronous
    async def test_burst_keeps_its_order_and_holds_up_nothing_else(self) -> None:
        room, bobs = await self.shared_room()
        served: list[int] = []
        talking: list[unibus.Call] = []

        async def note(call: unibus.IncomingCall) -> None:
            served.append(await call.json())

        async def talk() -> None:
            async with room.call("absent", wait=True) as call:
                talking.append(call)
                await call.send("first")
                await call.finish("second")
                await anext(call)

        burst: list[asyncio.Task[object]] = [
            asyncio.create_task(room.request("note", json=number, wait=True, timeout=None)) for number in range(2500)
        ]
        burst += [asyncio.create_task(talk()) for _ in range(2500)]
        await eventually(lambda: len(talking) == 2500)
        async with bobs.serve("other", unibus.IncomingCall.read):
            await room.request("other", wait=True)
            await room.publish("meanwhile")
        for task in burst[100:]:
            task.cancel()
        async with bobs.serve("note", note, concurrency=1):
            await asyncio.gather(*burst[:100])
        self.assertEqual(served[:100], list(range(100)))

    @asynchronous
    async def test_calls_beyond_the_space_of_the_gateway_keep_their_deadlines(self) -> None:
        room, bobs = await self.shared_room()
        large = [room.stream("large", "x" * (6 << 20), wait=True) for _ in range(6)]
        last = room.stream("large", "last", wait=True, timeout=100)
        with self.fails("busy", "behind earlier ones"):
            await room.request("large", wait=True, timeout=0.5)

        async def time_left(call: unibus.IncomingCall) -> unibus.Content:
            return unibus.json_content(call.time_left)

        async with bobs.serve("small", time_left):
            await room.request("small", wait=True)
        for stream in reversed(large):
            await stream.aclose()
        async with bobs.serve("large", time_left):
            self.assertLess((await anext(last)).json(), 99.5)


class RunTest(BusTest):
    @asynchronous
    async def test_run_raises_the_error_of_the_last_service(self) -> None:
        (first, bobs_first), (second, bobs_second) = await self.shared_room(), await self.shared_room()
        service = await bobs_first.serve("first", tell_span)
        await bobs_second.serve("second", tell_span)
        running = asyncio.create_task(self.bob.run())
        with self.assertLogs("unibus", "ERROR"):
            await first.remove(self.bob.endpoint)
            with self.fails("removed"):
                await service.run()
            await self.bob.rooms()
            self.assertFalse(running.done())
            await second.remove(self.bob.endpoint)
            with self.fails("removed"):
                await running

    @asynchronous
    async def test_sigterm_lets_jobs_finish_and_hands_the_rest_back(self) -> None:
        queue, bobs = await self.shared_room(queue=True)
        begun: list[str] = []

        async def handler(job: unibus.IncomingJob) -> str:
            begun.append(job.text)
            await (service.run() if job.text == "quick" else asyncio.Event().wait())
            return "finished"

        before = signal.getsignal(signal.SIGTERM)
        async with unibus.connect() as bus:
            running = asyncio.create_task(bus.run(drain=1))
            service = await (await bus.room(queue.id)).work("deploy", handler)
            quick, slow = [await queue.submit("deploy", text, lease=3600, attempts=1) for text in ("quick", "slow")]
            await eventually(lambda: len(begun) == 2)
            signal.raise_signal(signal.SIGTERM)
            signal.raise_signal(signal.SIGTERM)
            await running
        self.assertEqual(((await quick.result()).text, signal.getsignal(signal.SIGTERM)), ("finished", before))
        async with bobs.work("deploy", tell_span):
            self.assertEqual((await slow.result()).text, "")

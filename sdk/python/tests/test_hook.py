import contextlib
import contextvars
import threading
from collections.abc import Iterator

import unibus
from tests.harness import BusTest, asynchronous, run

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

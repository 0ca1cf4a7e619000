import asyncio
import contextlib
import threading
from collections.abc import Iterator
from dataclasses import dataclass

import unibus
from tests.harness import TIMEOUT, BusTest, Test, asynchronous, run, waiting
from unibus import JobRequest, sync
from unibus.testing import FakeJob, FakeValues


@dataclass
class Verdict:
    approved: bool


def texts(outcomes: list[unibus.JobResult | unibus.CallError]) -> list[str]:
    return [each.code if isinstance(each, unibus.CallError) else each.text for each in outcomes]


async def echo(job: unibus.IncomingJob) -> str:
    if job.text == "bad":
        raise unibus.PermanentError("bad-page", "this is no page")
    return job.text


async def zeros(job: unibus.IncomingJob, size: int) -> bytes:
    return bytes(size)


class ValuesContract(Test):
    """What real and fake values have in common."""

    async def check_values(self, values: unibus.RoomValues) -> None:
        self.assertIsNone(await values.get("a/1"))
        first = await values.put("a/1", json=Verdict(True), if_version=0)
        with self.assertRaises(unibus.ValueChangedError):
            await values.put("a/1", "late", if_version=0)
        async with values.watch("a/") as changes:
            value = (await anext(changes)).value
            assert value
            self.assertEqual((value.json(Verdict), value.version, value.writer_name), (Verdict(True), first, "alice"))
            self.assertEqual(await values.get("a/1"), value)
            other = await values.put("b", b"\xff")
            self.assertEqual([each.name for each in await values.list("a/")], ["a/1"])
            with self.fails("value-changed"):
                await values.delete("a/1", if_version=other)
            self.assertEqual([await values.delete("a/1", if_version=first), await values.delete("a/1")], [True, False])
            self.assertEqual(await anext(changes), unibus.ValueChange(name="a/1", value=None))
        self.assertGreater(await values.put("a/1", ""), other)
        self.assertEqual([each.name for each in await values.list()], ["a/1", "b"])
        with self.fails("too-large"):
            await values.put("b", bytes(65537))
        with self.fails("invalid-params"):
            await values.put("", "nameless")

    def check_blocking_values(self, values: sync.RoomValues) -> None:
        with values.watch("mode") as changes:
            version = values.put("mode", "fast")
            self.assertEqual(changes.next(TIMEOUT).value, values.get("mode"))
        self.assertEqual([each.version for each in values.list("mode")], [version])
        self.assertTrue(values.delete("mode"))


class FakeFlowsTest(ValuesContract):
    def test_values(self) -> None:
        run(self.check_values(FakeValues()))
        self.check_blocking_values(FakeValues({"other": 1}).blocking)

    @asynchronous
    async def test_children_end_as_the_test_says(self) -> None:
        async def handler(job: unibus.IncomingJob) -> list[str]:
            await job.emit("run")
            children = await job.spawn_all("page", [JobRequest("read", text) for text in "ab"])
            children += await job.spawn_all("page", [JobRequest("slow")])
            return texts(await job.join(children, timeout=3600, return_exceptions=job.text == "all"))

        children = {"read": lambda request: request.content * 2, "page[1]": unibus.CallError("gone", "no such page")}
        job = FakeJob("all", children=children)
        self.assertEqual((await job.run(handler)).json(), ["aa", "gone", "deadline"])
        self.assertEqual((list(job.spawned), len(job.emitted)), (["page[0]", "page[1]", "page ↻2[0]"], 2))
        with self.assertRaisesRegex(unibus.PermanentError, "gone"):
            await FakeJob("", children=children).run(handler)

    @asynchronous
    async def test_success_fails_with_a_child_that_was_neither_delayed_nor_joined(self) -> None:
        async def handler(job: unibus.IncomingJob) -> None:
            await job.spawn("later", "read", delay=60)
            await job.spawn("unknown", "mail")
            await job.join([await job.spawn("seen", "read")], return_exceptions=True)
            if job.text:
                await job.spawn("receipt", "read")

        children = {"read": unibus.CallError("gone", "no such page")}
        await FakeJob("", children=children).run(handler)
        with self.assertRaisesRegex(unibus.PermanentError, "the child 'receipt' has failed"):
            await FakeJob("receipt", children=children).run(handler)

    def test_signal_counts_once_and_only_from_an_allowed_sender(self) -> None:
        def handler(job: sync.IncomingJob) -> list[str]:
            return [job.wait_for_signal("go", allow=["editor"]).text for _ in range(turns)]

        job, turns = FakeJob(""), 1
        job.signal("go", "unheard")
        with self.assertRaisesRegex(AssertionError, "for ever"):
            job.run_sync(handler)
        self.assertEqual([job.signal("go", text, sender="editor") for text in ("yes", "yes")], [True, False])
        with self.fails("signal-repeated"):
            job.signal("go", "no", sender="editor")
        self.assertEqual(job.run_sync(handler).json(), ["yes"])
        turns = 2
        with self.fails("signal-name-reused"):
            job.run_sync(handler)

    @asynchronous
    async def test_late_signal_does_not_change_a_replay(self) -> None:
        async def handler(job: unibus.IncomingJob) -> bool:
            return await job.wait_for_signal("go", timeout=86400) is None

        job = FakeJob("")
        self.assertTrue((await job.run(handler)).json())
        job.signal("go")
        self.assertTrue((await job.run(handler)).json())

    def test_waits_count_as_steps(self) -> None:
        def remind(job: sync.IncomingJob) -> None:
            for turn in range(20):
                job.wait_for_signal(f"go {turn}", timeout=1)

        with self.fails("too-many-steps"):
            FakeJob("", steps={str(n): n for n in range(990)}).run_sync(remind)

    def test_child_that_raises_fails_the_join_and_alone_runs_again(self) -> None:
        def handler(job: sync.IncomingJob) -> list[str]:
            return [each.text for each in job.join([job.spawn(name, "divide") for name in "ab"])]

        divisors = [1, 0, 2]
        job = FakeJob("", children={"divide": lambda _: 6 // divisors.pop(0)})
        with self.fails("failed"):
            job.run_sync(handler)
        self.assertEqual(job.run_sync(handler).json(), ["6", "3"])


class FlowsTest(BusTest, ValuesContract):
    queue: unibus.Room
    bobs: unibus.Room

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        services = contextlib.AsyncExitStack()
        cls.addClassCleanup(lambda: run(services.aclose()))

        async def start() -> None:
            cls.queue, cls.bobs = await cls.shared_room(queue=True)
            await services.enter_async_context(cls.bobs.work("echo", echo, concurrency=64))
            await services.enter_async_context(cls.bobs.work("zeros", zeros, input=int))

        run(start())

    @asynchronous
    async def test_values(self) -> None:
        await self.check_values(self.queue.values)

    @asynchronous
    async def test_new_queue_has_flows_and_an_upgrade_changes_nothing(self) -> None:
        queue = await self.alice.create_room(queue=True)
        self.assertEqual((queue.info.flows, await queue.values.list()), (True, []))
        job = await queue.submit("ask")
        await job.signal("go", "early")
        await queue.upgrade()
        async with queue.work("ask", lambda job: job.wait_for_signal("go")):
            self.assertEqual(((await job.result()).text, queue.info.flows), ("early", True))

    @asynchronous
    async def test_cancel_reaches_a_child(self) -> None:
        async def parent(job: unibus.IncomingJob) -> None:
            await job.join([await job.spawn("one", "nobody")])

        async with self.queue.work("cancelled", parent):
            job = await self.queue.submit("cancelled")
            (entry,) = (await waiting(job, "children")).children
        child = await self.queue.job(entry.id)
        self.assertEqual((entry.name, entry.phase, (await child.info()).parent), ("one", "waiting", job.id))
        await job.cancel()
        with self.fails("cancelled"):
            await child.result()

    @asynchronous
    async def test_wait_hears_whom_it_allows(self) -> None:
        async def ask(job: unibus.IncomingJob) -> object:
            missed = await job.wait_for_signal("never", timeout=0)
            answer = await job.wait_for_signal("approve", allow=[self.bob.endpoint])
            return [missed, answer.json(Verdict).approved, answer.sender_name]

        async with self.queue.work("ask", ask):
            job = await self.queue.submit("ask")
            self.assertEqual([await job.signal("other", json=Verdict(False)) for _ in range(2)], ["pending", False])
            info = await waiting(job, "approve")
            self.assertEqual((info.waits_for, info.due_at, [each.sender_name for each in info.signals]), ("signal", None, ["alice"]))
            with self.fails("signal-ignored"):
                await job.signal("approve", json=Verdict(False))
            await waiting(job, "approve")
            self.assertIs(await (await self.bobs.job(job.id)).signal("approve", json=Verdict(True)), True)
            self.assertEqual((await job.result()).json(), [None, True, "bob"])

    @asynchronous
    async def test_output_marks_a_new_attempt(self) -> None:
        seen = asyncio.Event()

        async def write(job: unibus.IncomingJob) -> None:
            await job.emit(json=job.attempt)
            await seen.wait()
            if job.attempt == 1:
                raise unibus.RetryAfterError("again", "once more", 0)

        parts = []
        async with self.bobs.work("write", write):
            async for part in (await self.queue.submit("write")).output():
                parts.append((part.json(), part.attempt, part.restarted, part.gap))
                seen.set()
        self.assertEqual(parts, [(1, 1, False, False), (2, 2, True, False)])

    @asynchronous
    async def test_children_and_their_results_can_be_files(self) -> None:
        def parent(job: sync.IncomingJob) -> list[int]:
            children = job.spawn_all(
                "part", [JobRequest("echo", "x" * (1 << 20)), JobRequest("zeros", json=17 << 20), JobRequest("echo", "x")]
            )
            return [sum(map(len, result.chunks())) for result in job.join(children)]

        async with self.queue.work("large", unibus.in_thread(parent)):
            self.assertEqual((await (await self.queue.submit("large")).result()).json(), [1 << 20, 17 << 20, 1])

    def test_blocking_flow_passes_the_headers_of_the_hook_on(self) -> None:
        @contextlib.contextmanager
        def hook(operation: unibus.Operation) -> Iterator[None]:
            if operation.kind == "submit":
                operation.headers["thread"] = threading.current_thread().name
            yield

        def parent(job: sync.IncomingJob) -> str:
            (result,) = job.join([job.spawn("one", "child", headers={"own": "kept"})])
            job.emit(result)
            return job.wait_for_signal("go").text

        with sync.connect(hook=hook) as bus:
            queue = bus.create_room(queue=True)
            queue.upgrade()
            queue.work("parent", parent)
            queue.work("child", lambda job: dict(job.headers))
            job = queue.submit("parent")
            with job.output() as parts:
                self.assertEqual(parts.next(TIMEOUT).json(), {"own": "kept", "thread": "unibus parent"})
            job.signal("go", "yes")
            self.assertEqual((job.result(timeout=TIMEOUT).text, queue.info.flows), ("yes", True))
            self.check_blocking_values(queue.values)

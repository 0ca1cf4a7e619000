import asyncio
import contextlib
import inspect
import pickle
import signal
import sys
import tempfile
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from queue import SimpleQueue

import unibus
from tests.harness import TIMEOUT, BusTest, SuiteBus, Test, asynchronous, script
from tests.list_api import class_facts
from unibus import sync
from unibus.testing import FakeCall, FakeJob

BLOCKING_NAMES = {"aclose": "close", "__aenter__": "__enter__", "__aexit__": "__exit__", "__aiter__": "__iter__", "__anext__": "__next__"}


def echo(call: sync.IncomingCall) -> Iterator[unibus.Content]:
    yield from call


def attribute_names(owner: type) -> set[str]:
    return {fact.partition(":")[0] for _, fact in class_facts("", owner) if fact.startswith("has ")}


class TwinsTest(Test):
    def test_each_asynchronous_class_has_a_blocking_twin_with_the_same_members(self) -> None:
        for name, original in inspect.getmembers(unibus, inspect.isclass):
            if name in ("Connecting", "App", "Task") or not inspect.getmembers(original, inspect.iscoroutinefunction):
                continue
            twin = getattr(sync, name)
            self.assertLessEqual(attribute_names(original), attribute_names(twin), name)
            self.assertEqual(inspect.getmembers(twin, inspect.iscoroutinefunction), [])
            for key, method in inspect.getmembers(original, inspect.isfunction):
                if key in BLOCKING_NAMES or not key.startswith("_"):
                    with self.subTest(f"{name}.{key}"):
                        derived = inspect.signature(getattr(twin, BLOCKING_NAMES.get(key, key))).parameters
                        expected = inspect.signature(method).parameters
                        self.assertEqual(list(derived), list(expected))
                        if key != "step":  # its function cannot be asynchronous
                            self.assertEqual(derived, expected)

    def test_fakes_run_blocking_handlers(self) -> None:
        def handler(job: sync.IncomingJob) -> str:
            job.sleep("nap", 60)
            return job.step("copy", lambda: str(pickle.loads(pickle.dumps(job)).text))

        def cancelled(job: sync.IncomingJob) -> str:
            fake.cancel("time-limit")
            return str(job.wait_cancelled())

        fake = FakeJob("text")
        self.assertEqual((fake.run_sync(handler).text, fake.sleeps), ("text", {"nap": 60}))
        with self.fails("time-limit"):
            fake.run_sync(cancelled)
        self.assertEqual(FakeCall("a", "b").run_sync(echo).text, "ab")

    def test_mistakes_are_named(self) -> None:
        with self.assertRaisesRegex(TypeError, "async def"):
            unibus.in_thread(unibus.IncomingCall.read)  # type: ignore[arg-type]
        with self.assertRaisesRegex(TypeError, "JSON has no set"):
            FakeCall().run_sync(lambda call: {1})
        with self.assertRaisesRegex(RuntimeError, "SystemExit"):
            FakeCall().run_sync(lambda call: sys.exit())
        with self.assertRaisesRegex(RuntimeError, "StopIteration"):
            FakeCall().run_sync(next)
        with self.fails("gateway-timeout"):
            sync.connect("bot", executable=script("sleep 600"), timeout=0.1)


class BlockingTest(Test):
    room: sync.Room

    @classmethod
    def setUpClass(cls) -> None:
        stack = contextlib.ExitStack()
        cls.addClassCleanup(stack.close)
        (cls.room,) = stack.enter_context(stack.enter_context(SuiteBus()).queue_sync("blocking", "carol"))

    def setUp(self) -> None:
        self.addCleanup(signal.signal, signal.SIGALRM, signal.signal(signal.SIGALRM, lambda *_: self.fail("the test hangs")))
        self.addCleanup(signal.alarm, 0)
        signal.alarm(TIMEOUT)

    def test_threads_share_a_room_and_handlers_run_side_by_side(self) -> None:
        together = threading.Barrier(8)

        def meet(call: sync.IncomingCall) -> unibus.Content:
            together.wait(TIMEOUT)
            return unibus.json_content(call.json())

        with self.room.serve("meet", meet, concurrency=8), ThreadPoolExecutor(16) as pool:
            replies = pool.map(lambda number: self.room.request("meet", json=number, wait=True).json(), range(64))
            self.assertEqual(list(replies), list(range(64)))

    def test_parts_carry_json(self) -> None:
        with self.room.serve("echo", echo), self.room.call("echo", wait=True) as call:
            for value in None, False, "\ud83d", {"ü": [1.5]}:
                call.send(json=value)
                part = next(call)
                self.assertEqual((part.type, part.json()), ("application/json", value))
            with self.assertRaisesRegex(TypeError, "not both"):
                call.send("text", json=1)
            call.finish(json=0)
            self.assertEqual([part.json() for part in call], [0])
            self.assertEqual(call.worker and call.worker.name, "carol")

    def test_subscription_outlasts_a_timeout_and_is_closed_by_another_thread(self) -> None:
        with ThreadPoolExecutor() as pool, self.room.subscribe() as messages:
            with self.assertRaises(TimeoutError):
                messages.next(timeout=0.01)
            self.room.publish(json=[1])
            self.assertEqual(messages.next().json(), [1])
            rest = pool.submit(lambda: list(messages))
        self.assertEqual(rest.result(), [])

    def test_steps_run_once_on_the_thread_of_their_handler(self) -> None:
        same_thread: list[bool] = []

        def handler(job: sync.IncomingJob) -> unibus.Content:
            thread = threading.current_thread()
            job.step("look", lambda: same_thread.append(threading.current_thread() is thread))
            job.progress("tired")
            job.sleep("nap", 0.1)
            return unibus.json_content(job.json())

        with self.room.work("steps", handler):
            with self.assertRaises(sync.BulkSubmitError) as caught:
                self.room.submit_all([unibus.JobRequest("steps", json=[7]), unibus.JobRequest("no name")])
            self.assertEqual([job.result().json() for job in caught.exception.accepted], [[7]])
        self.assertEqual(same_thread, [True])

    def test_files_and_large_results_are_read_without_asyncio(self) -> None:
        def zeros(job: sync.IncomingJob) -> None:
            with tempfile.NamedTemporaryFile() as result:
                result.truncate(int(job.text.strip()))
                job.reply_file(result.name)

        self.assertEqual(list(self.room.files.read(self.room.files.put([b"a", b"b"], name="ab").id)), [b"ab"])
        with self.room.work("zeros", zeros):
            for size in 3, 17 << 20:
                result = self.room.submit("zeros", str(size).ljust(1 << 20)).result()
                self.assertEqual(sum(map(len, result.chunks())), size)

    def test_cancelled_handler_keeps_its_slot_until_its_thread_ends(self) -> None:
        noticed, may_end = threading.Event(), threading.Event()

        def handler(call: sync.IncomingCall) -> Iterator[str]:
            try:
                while not may_end.is_set():
                    yield "part"
                    call.wait_cancelled()
            finally:
                noticed.set()
                may_end.wait()

        with self.room.serve("slot", handler, concurrency=1):
            for _ in self.room.stream("slot", wait=True):
                break
            noticed.wait()
            with self.fails("busy"):
                self.room.request("slot")
            may_end.set()
            self.room.request("slot", wait=True)

    def test_ctrl_c_cancels_a_request_and_the_one_that_its_handler_waits_for(self) -> None:
        seen: SimpleQueue[bool] = SimpleQueue()
        main = threading.get_ident()

        def inner(call: sync.IncomingCall) -> None:
            signal.pthread_kill(main, signal.SIGINT)
            seen.put(call.wait_cancelled())

        def outer(call: sync.IncomingCall) -> None:
            try:
                self.room.request("inner", wait=True, timeout=None)
            except sync.CancelledError:
                seen.put(bool(self.room.members()))

        self.addCleanup(signal.signal, signal.SIGINT, signal.signal(signal.SIGINT, signal.default_int_handler))
        with self.room.serve("inner", inner), self.room.serve("outer", outer):
            with self.assertRaises(KeyboardInterrupt):
                self.room.request("outer", wait=True, timeout=None)
            self.assertEqual([seen.get(), seen.get()], [True, True])

    def test_result_after_a_cancellation_does_not_end_the_job(self) -> None:
        begun = threading.Event()

        def half(job: sync.IncomingJob) -> str:
            begun.set()
            job.wait_cancelled()
            return "half"

        service = self.room.work("half", half)
        job = self.room.submit("half", attempts=1)
        begun.wait()
        service.close(grace=0)
        with self.room.work("half", lambda job: "whole"):
            self.assertEqual(job.result().text, "whole")

    def test_handler_may_close_its_own_service(self) -> None:
        service: sync.Service = self.room.serve("once", lambda call: service.close(grace=2 * TIMEOUT))
        self.room.request("once", wait=True)
        service.run()


class ElsewhereTest(BusTest):
    @asynchronous
    async def test_asynchronous_bus_refuses_another_loop_and_stays_usable(self) -> None:
        room = await self.alice.create_room()
        async with room.subscribe() as messages, room.serve("idle", unibus.IncomingCall.read) as service:
            for use in room.members, messages.__anext__, messages.aclose, service.run, service.aclose, self.alice.run, self.alice.aclose:
                with self.assertRaisesRegex(RuntimeError, "another event loop"):
                    await asyncio.to_thread(asyncio.run, use())
            await room.publish("still here")
            self.assertEqual((await anext(messages)).text, "still here")

import asyncio
import concurrent.futures
import contextlib
import contextvars
import functools
import threading
import time
from dataclasses import dataclass, field
from datetime import date, datetime, timezone
from typing import Literal
from unittest.mock import patch

import unibus
from tests.harness import TIMEOUT, BusTest, Test, asynchronous, eventually
from unibus import sync
from unibus.testing import FakeCall, FakeJob


@dataclass
class Line:
    count: int
    unit: Literal["kg", "l"] = "kg"


@dataclass
class Order:
    due: date | None
    lines: list[Line] = field(default_factory=list)


@dataclass
class Paid:
    id: int


@dataclass
class Refunded:
    id: int


@dataclass
class Declined:
    id: int
    reason: str = ""


def slow() -> object:
    return asyncio.sleep(0.02, "paid")


class StepsTest(Test):
    @asynchronous
    async def test_each_use_of_a_name_is_a_step_with_the_name_that_all_languages_derive(self) -> None:
        async def handler(job: unibus.IncomingJob) -> object:
            with contextlib.suppress(ZeroDivisionError):
                await job.step("other", lambda: 1 / 0)
            names = ["send", "send", "send ↻2", "😀" * 127, "😀" * 127]
            values = [await job.step(name, functools.partial(next, numbers)) for name in names]
            await job.sleep("send", 1)
            await job.step("other", int)
            return values

        numbers = iter(range(5))
        fake = FakeJob("")
        with self.assertLogs("unibus") as logs:
            self.assertEqual((await fake.run(handler)).json(), [0, 1, 2, 3, 4])
        hashed = "35323b225209c5017e00a05f4ad5e9be85d9a373b1367d697f23ee2f6538797c ↻02"
        self.assertEqual(list(fake.steps), ["send", "send ↻2", "send ↻2 ↻1", "😀" * 127, hashed, "other"])
        self.assertEqual((fake.sleeps, len(logs.output)), ({"send ↻3": 1}, 2))

    def test_inner_steps_are_neither_skipped_by_a_replay_nor_repeated_by_another_try(self) -> None:
        def handler(job: sync.IncomingJob) -> object:
            def send() -> int:
                return job.step("send", lambda: next(numbers))

            first = job.step("a", send)
            job.sleep("nap", 1)
            for name in "bc":
                with self.assertRaises(ZeroDivisionError):
                    job.step(name, lambda: send() / 0)
            return [first, job.step("c", send)]

        numbers, fake = iter(range(1, 9)), FakeJob("")
        with patch("unibus._steps._log_once"):
            self.assertEqual((fake.run_sync(handler).json(), fake.steps["c ↻0"]), ([1, 3], "73656e64 3"))

    @asynchronous
    async def test_overlap_fails_also_in_a_replay(self) -> None:
        with self.fails("step-overlap", "'a'"):
            await FakeJob("", steps={"a": 1}).run(lambda job: asyncio.gather(job.step("a", int), job.step("a", int)))

    @asynchronous
    async def test_step_finishes_although_a_failed_neighbour_cancels_it(self) -> None:
        async def handler(job: unibus.IncomingJob) -> None:
            neighbour = asyncio.create_task(job.step("pay", slow))
            try:
                await job.step("title", lambda: 1 / 0)
            finally:
                neighbour.cancel()  # as a task group does

        fake = FakeJob("")
        with self.assertRaises(ZeroDivisionError):
            await fake.run(handler)
        self.assertEqual(fake.steps, {"pay": "paid"})

    @asynchronous
    async def test_stuck_step_is_stopped_by_a_timeout_or_by_the_bound(self) -> None:
        async def handler(job: unibus.IncomingJob) -> None:
            with contextlib.suppress(asyncio.TimeoutError):
                await asyncio.wait_for(job.step("stuck", asyncio.Event().wait), 0.01)
            await asyncio.gather(job.step("stuck", asyncio.Event().wait), job.step("b", lambda: 1 / 0))

        with patch("unibus._steps.FINISH_SECONDS", 0.01), self.assertLogs("unibus"), self.assertRaises(ZeroDivisionError):
            await FakeJob("").run(handler)

    @asynchronous
    async def test_success_waits_for_the_step_that_it_has_not_cancelled(self) -> None:
        async def upload() -> str:
            await eventually(lambda: logs.output)  # the bound has passed then
            return "sent"

        async def stubborn() -> None:
            with contextlib.suppress(asyncio.CancelledError):
                await asyncio.Event().wait()
            await asyncio.Event().wait()

        async def handler(job: unibus.IncomingJob) -> None:
            tasks.append(asyncio.create_task(job.step("upload", upload)))
            tasks.append(asyncio.create_task(job.step("loser", stubborn)))
            await job.step("pay", slow)
            tasks[1].cancel()

        tasks: list[asyncio.Task[object]] = []
        fake = FakeJob("")
        with patch("unibus._steps.FINISH_SECONDS", 0.01), self.assertLogs("unibus") as logs:
            await fake.run(handler)
        self.assertEqual(fake.steps, {"pay": "paid", "upload": "sent"})
        self.assertIn("waits for its step 'upload'", logs.output[0])

    def test_success_waits_for_the_step_of_another_thread(self) -> None:
        def upload() -> str:
            begun.set()
            asyncio.run(eventually(lambda: any("waits for its step 'upload'" in line for line in logs.output)))
            return "sent"

        def handler(job: sync.IncomingJob) -> None:
            pool.submit(job.step, "upload", upload)
            begun.wait(TIMEOUT)

        fake, begun = FakeJob(""), threading.Event()
        with (
            patch("unibus._steps.FINISH_SECONDS", 0.01),
            self.assertLogs("unibus") as logs,
            concurrent.futures.ThreadPoolExecutor() as pool,
        ):
            fake.run_sync(handler)
            self.assertEqual(fake.steps, {"upload": "sent"})

    def test_handler_gets_no_value_that_another_thread_had_inside_a_skipped_step(self) -> None:
        def handler(job: sync.IncomingJob, naps_between: bool) -> None:
            job.step("order", lambda: pool.submit(job.step, "send", lambda: "confirmation").result())
            if naps_between:
                job.sleep("nap", 60)
            receipts.append(job.step("send", lambda: "reminder"))
            job.sleep("night", 60)

        for naps_between, expected in ("true", []), ("false", ["reminder"]):
            receipts: list[str] = []
            with (
                concurrent.futures.ThreadPoolExecutor() as pool,
                self.assertLogs("unibus"),
                self.fails("replay-diverged", "'send' on the handler's thread"),
            ):
                FakeJob(naps_between).run_sync(handler, input=bool)
            self.assertEqual(receipts, expected)

    def test_handler_may_take_over_a_step_that_another_thread_had_beside_its_own(self) -> None:
        def handler(job: sync.IncomingJob) -> str:
            if next(is_first, False):
                job.step("a", lambda: pool.submit(job.step, "b", lambda: "first").result())
                value = ""
            else:
                job.step("a", str)
                value = job.step("b", lambda: "again")
            job.sleep("nap", 60)
            return value

        is_first = iter([True])
        with concurrent.futures.ThreadPoolExecutor() as pool, patch("unibus.sync._steps._warn_of_other_thread"):
            self.assertEqual(FakeJob("").run_sync(handler).text, "first")

    def test_step_of_another_thread_finishes(self) -> None:
        def pay() -> Line:
            begun.set()
            time.sleep(0.05)
            return Line(2)

        def handler(job: sync.IncomingJob, line: Line) -> object:
            first = job.step("pay", lambda: line, type=Line)
            pool.submit(job.step, "pay", pay)
            begun.wait(TIMEOUT)
            return first.count

        begun, fake = threading.Event(), FakeJob('{"count": 1}')
        with concurrent.futures.ThreadPoolExecutor() as pool, self.assertLogs("unibus"):
            self.assertEqual((fake.run_sync(handler, input=Line).text, list(fake.steps)), ("1", ["pay", "pay ↻2"]))

    def test_repeated_step_gets_no_earlier_value_through_another_thread(self) -> None:
        def handler(job: sync.IncomingJob, inherits: bool) -> None:
            def order() -> object:
                send = functools.partial(job.step, "send", lambda: sent.append("mail"))
                return (pool.submit(contextvars.copy_context().run, send) if inherits else pool.submit(send)).result()

            for _ in range(2):
                job.step("order", order)
                job.sleep("nap", 1)

        sent: list[str] = []
        sync._steps._warn_of_other_thread.cache_clear()
        with concurrent.futures.ThreadPoolExecutor() as pool, patch("unibus._steps._log_once"):
            FakeJob("true").run_sync(handler, input=bool)
            self.assertEqual(len(sent), 2)
            with self.fails("step-overlap", "'send' runs on another thread"), self.assertLogs("unibus") as logs:
                FakeJob("false").run_sync(handler, input=bool)
        self.assertIn("copy_context", logs.output[0])


class ValuesTest(Test):
    def test_union_gives_the_member_that_has_the_keys(self) -> None:
        for value, kind in [
            (Declined(1, "expired"), Paid | Declined),
            (Paid(1), Declined | Paid),
            ([Declined(1, "expired")], list[Paid] | list[Declined]),
        ]:
            self.assertEqual(unibus.json_content(value).json(kind), value)
        self.assertEqual(unibus.json_content({"id": 1, "reason": "", "new": 2}).json(Paid | Declined), Declined(1))

    def test_step_that_would_come_back_as_another_member_is_refused(self) -> None:
        with self.fails("invalid-value", "would come back as Paid"):
            FakeJob("").run_sync(lambda job: job.step("a", lambda: Refunded(1), type=Paid | Refunded))

    def test_dataclass_comes_back_the_same(self) -> None:
        order = Order(date(2030, 1, 2), [Line(3, "l")])
        self.assertEqual(FakeCall(unibus.json_content(order)).run_sync(lambda call, got: [got], input=Order).json(list[Order]), [order])

    def test_time_may_have_a_fraction_of_any_length(self) -> None:
        for fraction, micros in ("", 0), (".5", 500000), (".123456789", 123456):
            read = unibus.json_content(f"2030-01-02T03:04:05{fraction}Z").json(datetime)
            self.assertEqual(read, datetime(2030, 1, 2, 3, 4, 5, micros, timezone.utc))

    def test_invalid_input_names_its_field(self) -> None:
        for text, problem in [
            ("{", "not JSON"),
            ("{}", "due: the field is missing"),
            ('{"due": "soon"}', "due: expected date"),
            ('{"due": null, "lines": [{"count": true}]}', "lines.0.count: expected int"),
        ]:
            with self.fails("invalid-input", problem):
                FakeJob(text).run_sync(lambda job, order: None, input=Order)

    def test_step_that_does_not_fit_its_type_is_not_stored(self) -> None:
        fake = FakeJob("")
        with self.fails("invalid-value", "count"):
            fake.run_sync(lambda job: job.step("a", dict, type=Line))
        self.assertEqual(fake.steps, {})


class FailuresTest(BusTest):
    @asynchronous
    async def test_permanent_error_is_final_whatever_its_text(self) -> None:
        async def handler(job: unibus.IncomingJob) -> None:
            raise unibus.PermanentError("bad-file", "caf\udce9.txt" if job.text == "name" else "x" * (25 << 20))

        queue = await self.alice.create_room(queue=True)
        async with queue.work("read", handler):
            for text, message in [("name", "caf?.txt"), ("content", "x" * 2048)]:
                job = await queue.submit("read", text, attempts=2, backoff=0.01)
                with self.fails("bad-file"):
                    await job.result()
                self.assertEqual([error.message for error in (await job.info()).errors], [message])

    @asynchronous
    async def test_failures_show_their_cause(self) -> None:
        async def handler(job: unibus.IncomingJob) -> object:
            if job.text == "stray":
                raise asyncio.CancelledError
            if job.text == "own":
                await queue.job("abcdef")
            return {"object": object(), "type": unibus.Content(b"", "no type")}[job.text]

        queue = await self.alice.create_room(queue=True)
        async with queue.work("plain", handler), queue.work("open", handler, error_details=True):
            for service, text, code, pattern, attempts in [
                ("plain", "secret", "failed", "^KeyError\n  at handler .*$", 2),
                ("open", "secret", "failed", "(?s)^KeyError: 'secret'\n.*in handler", 2),
                ("plain", "stray", "failed", "CancelledError", 2),
                ("plain", "own", "failed", "job-not-found", 2),
                ("plain", "object", "invalid-value", "JSON has no object", 1),
                ("plain", "type", "invalid-value", "refused", 1),
            ]:
                with self.assertLogs("unibus"), self.fails(code):
                    job = await queue.submit(service, text, attempts=2, backoff=0.01)
                    await job.result()
                errors = (await job.info()).errors
                self.assertEqual(len(errors), attempts)
                self.assertRegex(errors[0].message, pattern)

"""A step that has done its work never looks like one that has failed."""

import asyncio
import concurrent.futures
import contextlib
import functools
from dataclasses import dataclass
from unittest.mock import Mock, patch

import unibus
from tests.harness import SMALL, BusTest, Test, asynchronous
from unibus import sync
from unibus.testing import FakeJob


class Panic(BaseException):
    pass


@dataclass
class Unwritable:
    id: int = 0

    def __getattribute__(self, name: str) -> object:
        if name == "id":
            raise Panic("secret")
        return super().__getattribute__(name)


@dataclass
class Unreadable:
    id: int

    def __post_init__(self) -> None:
        raise KeyError("secret")


def pay(card: Mock, invoice: Mock, kind: object, keeps: bool, job: sync.IncomingJob) -> str:
    try:
        job.step("card", card, type=kind, keep_failure=keeps, attempts=3 if keeps else 1)
    except Exception:
        with contextlib.suppress(Exception):
            job.step("invoice", invoice)
    return "paid"


class FakeStepValuesTest(Test):
    def test_value_that_can_never_be_stored_ends_the_job_past_every_catch(self) -> None:
        for value, kind, code, text in [
            (bytes(17 << 20), None, "too-large", "'card'"),
            (object(), None, "invalid-value", "JSON has no object"),
            (Unwritable(), None, "invalid-value", "Panic"),
            ({"id": 1}, Unreadable, "invalid-value", "KeyError"),
        ]:
            for keeps in False, True:
                card, invoice, fake = Mock(return_value=value), Mock(), FakeJob("")
                with self.assertLogs("unibus"), self.assertRaises(unibus.PermanentError) as caught:
                    fake.run_sync(functools.partial(pay, card, invoice, kind, keeps))
                self.assertEqual((caught.exception.code, card.call_count, invoice.call_count, fake.steps), (code, 1, 0, {}))
                self.assertIn(text, caught.exception.message)
                self.assertNotIn("secret", caught.exception.message)

    def test_step_beyond_the_limit_ends_the_job(self) -> None:
        card, invoice = Mock(return_value="r1"), Mock()
        with self.assertLogs("unibus"), self.assertRaises(unibus.PermanentError) as caught:
            FakeJob("", steps={str(n): n for n in range(1000)}).run_sync(functools.partial(pay, card, invoice, None, False))
        self.assertEqual((caught.exception.code, invoice.call_count), ("too-many-steps", 0))

    def test_stored_value_that_does_not_fit_fails_only_the_attempt(self) -> None:
        card, invoice = Mock(), Mock()
        with self.assertLogs("unibus"), self.assertRaises(unibus.CallError) as caught:
            FakeJob("", steps={"card": "r1"}).run_sync(functools.partial(pay, card, invoice, int, False))
        self.assertEqual((type(caught.exception), caught.exception.code), (unibus.CallError, "invalid-value"))
        self.assertEqual((card.call_count, invoice.call_count), (0, 0))

    def test_refusal_that_an_earlier_release_has_kept_is_replayed(self) -> None:
        card, invoice = Mock(), Mock(return_value="i1")
        fake = FakeJob("", steps={"card ↻failed": "too-large\nthe step has too many bytes"})
        self.assertEqual(fake.run_sync(functools.partial(pay, card, invoice, None, False)).text, "paid")
        self.assertEqual((card.call_count, invoice.call_count), (0, 1))

    @asynchronous
    async def test_only_the_steps_that_may_have_caught_a_refusal_store_nothing(self) -> None:
        async def handler(job: unibus.IncomingJob) -> None:
            async def order() -> str:
                await working.wait()
                with contextlib.suppress(Exception):
                    await job.step("card", object)
                refused.set()
                return "declined"

            async def mail() -> str:
                working.set()
                await refused.wait()
                return "sent"

            async def late() -> str:
                await refused.wait()
                with contextlib.suppress(Exception):
                    await job.step("stock", int)
                return "sold out"

            await asyncio.gather(job.step("order", order), job.step("late", late), job.step("mail", mail), return_exceptions=True)

        working, refused, fake = asyncio.Event(), asyncio.Event(), FakeJob("")
        with self.assertLogs("unibus"), self.fails("invalid-value"):
            await fake.run(handler)
        self.assertEqual(fake.steps, {"mail": "sent"})

    @asynchronous
    async def test_step_waits_for_the_future_of_its_work(self) -> None:
        async def handler(job: unibus.IncomingJob) -> None:
            await job.step("send", lambda: pool.submit(str, 7))
            await job.step("divide", lambda: pool.submit(divmod, 1, 0))

        fake = FakeJob("")
        with concurrent.futures.ThreadPoolExecutor() as pool, self.assertRaises(ZeroDivisionError):
            await fake.run(handler)
        self.assertEqual(fake.steps, {"send": "7"})

    def test_blocking_step_waits_for_a_future_and_refuses_an_awaitable(self) -> None:
        def handler(job: sync.IncomingJob) -> None:
            job.step("send", lambda: pool.submit(str, 7), timeout=600)
            with contextlib.suppress(Exception):
                job.step("nap", lambda: asyncio.sleep(0))

        fake = FakeJob("")
        with concurrent.futures.ThreadPoolExecutor() as pool, self.assertLogs("unibus"), self.fails("invalid-value", "async def"):
            fake.run_sync(handler)
        self.assertEqual(fake.steps, {"send": "7"})


class StepValuesTest(BusTest):
    @asynchronous
    async def test_lack_of_temporary_space_fails_only_the_attempt_and_a_deleted_file_the_job(self) -> None:
        async def handler(job: unibus.IncomingJob) -> None:
            full = patch("unibus._files.Copies.of", side_effect=OSError("No space left on device"))
            with full if job.attempt == 1 else contextlib.nullcontext():
                try:
                    await job.step("draw", draw, attempts=3, backoff=0.01)
                except Exception:
                    await job.step("sketch", sketch)
            await queue.files.delete((await queue.files.list(all=True))[0].id)
            raise unibus.RetryAfterError(0)

        draw, sketch = Mock(return_value=bytes(1 << 20)), Mock()
        queue = await self.alice.create_room(queue=True, history=SMALL)
        with self.assertLogs("unibus"):
            async with queue.work("picture", handler):
                job = await queue.submit("picture", "", backoff=0.01)
                with self.fails("content-missing", "'draw' was deleted"):
                    await job.result()
        self.assertEqual([error.code for error in (await job.info()).errors], ["local-file", "failed", "content-missing"])
        self.assertEqual((draw.call_count, sketch.call_count), (2, 0))

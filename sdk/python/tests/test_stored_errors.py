"""What a replay gets of a step's error, and what a failed attempt says of it."""

import asyncio
import dataclasses
import decimal
import errno
import http
import json
import sqlite3
import subprocess
import sys
import traceback
import types
import unittest
from collections.abc import Callable
from typing import Any
from unittest.mock import patch

import unibus
from tests.harness import SMALL, BusTest, Test, asynchronous
from unibus import sync
from unibus._stored_errors import UnrestorableError, freeze, thaw
from unibus.testing import FakeJob


class Stuck(BaseException):
    pass


class Panic(BaseException):
    pass


class Declined(Exception):
    made = 0

    def __init__(self, *, reason: str, **fields: object) -> None:
        super().__init__(f"declined: {reason}")
        Declined.made += 1
        self.reason = reason
        vars(self).update(fields)


class OutOfStock(unibus.PermanentError):
    def __init__(self, item: str) -> None:
        super().__init__("out-of-stock", f"no {item}")
        self.item = item


@dataclasses.dataclass(frozen=True)
class Frozen(Exception):
    order: int


class Empty(Exception):
    def __len__(self) -> int:
        return 0


class Unprintable(Exception):
    def __str__(self) -> str:
        raise Panic


class Response:
    def __init__(self) -> None:
        self.status_code = 429
        self.headers = {"Retry-After": "30", "Set-Cookie": "SECRET"}
        self.request = types.SimpleNamespace(method="POST", url="https://me:SECRET@bank/pay?api_key=SECRET&n=1", body="SECRET")
        self._content = b'{"error": "slow down"}'

    def __bool__(self) -> bool:
        return False

    def close(self) -> None:
        pass


def again(error: BaseException) -> Any:
    text = freeze(error)
    assert len(text.encode()) <= 4096 and "SECRET" not in text, text
    return thaw(text, Stuck)


def caught(work: Callable[[], object]) -> BaseException:
    try:
        work()
    except BaseException as error:
        return error
    raise AssertionError("nothing was raised")


def throw(error: BaseException) -> None:
    raise error


class StoredErrorsTest(Test):
    def test_error_keeps_its_class_text_fields_and_cause_without_its_constructor(self) -> None:
        fields = {"status": http.HTTPStatus.GONE, "amount": decimal.Decimal("1.50"), "body": {"codes": [(1, None)]}, "raw": b"\xff"}
        error = Declined(reason="caf\udce9", **fields)
        error.__cause__ = FileNotFoundError(errno.ENOENT, "no such file", "a.txt")
        made = Declined.made
        restored = again(error)
        self.assertEqual((type(restored), str(restored), vars(restored), Declined.made), (Declined, str(error), vars(error), made))
        self.assertIs(restored.status, http.HTTPStatus.GONE)
        cause = restored.__cause__
        self.assertEqual((type(cause), cause.errno, str(cause)), (FileNotFoundError, errno.ENOENT, str(error.__cause__)))

    def test_errors_of_the_standard_library_come_back_alike(self) -> None:
        database = sqlite3.connect(":memory:")
        self.addCleanup(database.close)
        for error in [
            caught(lambda: {"a": 1}["b"]),
            caught(lambda: json.loads("{")),
            caught(b"\xff".decode),
            caught(lambda: database.execute("SELECT x")),
            subprocess.CalledProcessError(2, ["make"], stderr=b"no rule"),
            TimeoutError(),
            Frozen(17),
            Empty("none"),
            Panic("index out of bounds"),
        ]:
            with self.subTest(type(error).__name__):
                restored = again(error)
                vars(restored).pop("__notes__", None)
                self.assertEqual((type(restored), restored.args, vars(restored)), (type(error), error.args, vars(error)))
                self.assertEqual(str(restored), str(error))

    def test_own_errors_have_one_form_in_all_languages(self) -> None:
        for error, data in [
            (unibus.CallError("declined", "no"), {"code": "declined", "message": "no"}),
            (unibus.PermanentError("declined", "no"), {"code": "declined", "message": "no", "permanent": True}),
            (unibus.RetryAfterError("busy", "later", 1.5), {"code": "busy", "message": "later", "delay_ms": 1500}),
        ]:
            self.assertEqual(json.loads(freeze(error)), data)
            restored = thaw(json.dumps({**data, "js": ["Other"]}), Stuck)
            self.assertEqual((type(restored), restored.args, vars(restored)), (type(error), error.args, vars(error)))
        restored = again(OutOfStock("tea"))
        self.assertEqual((type(restored), vars(restored)), (OutOfStock, vars(OutOfStock("tea"))))

    def test_response_keeps_what_handlers_decide_by_and_no_credentials(self) -> None:
        error = Declined(reason="busy", response=Response(), api_key="SECRET", config={"user": "SECRET"}, max_tokens=5)
        for restored in again(error), again(again(error)):
            response = restored.response
            self.assertEqual((response.status_code, bool(response), response.json()["error"]), (429, False, "slow down"))
            self.assertEqual((response.headers["retry-after"], response.headers.get("X-RateLimit-Reset")), ("30", None))
            self.assertEqual((response.request.method, restored.max_tokens), ("POST", 5))
            self.assertIsInstance(response, Response)
            self.assertFalse(hasattr(response, "status"))
        for path, use in [
            ("response.close", lambda: response.close()),
            ("Set-Cookie", lambda: response.headers.get("Set-Cookie")),
            ("request.body", lambda: getattr(response.request, "body", None)),
            ("request.url", lambda: response.request.url.split("?")),
            ("api_key", lambda: restored.api_key == "x"),
            ("config", lambda: restored.config["user"]),
        ]:
            self.assertRaisesRegex(Stuck, f"Declined.*{path}.*inside the step", use)

    def test_plain_fields_come_back_unchanged_beside_those_that_do_not_fit(self) -> None:
        fields = {"url": "https://shop/pay?token=t1", "ids": list(range(300)), "authorization_code": "A1", "links": {"token": ["x" * 2100]}}
        restored = again(Declined(reason="no", page="x" * 5000, rows=["x" * 40] * 200, response=Response(), password="SECRET", **fields))
        self.assertEqual({name: getattr(restored, name) for name in fields}, fields)
        self.assertEqual(again(ValueError("expired", fields["url"])).args, ("expired", fields["url"]))
        for name in "page", "rows", "password":
            self.assertRaisesRegex(Stuck, f"{name}.*keep the `except`", len, getattr(restored, name))

    def test_body_with_a_secret_is_left_out_and_any_remnant_can_be_printed(self) -> None:
        response = Response()
        response._content = b'{"client_secret": "SECRET"}'
        restored = again(Declined(reason="no", response=response, request=response.request, api_key="SECRET"))
        self.assertRaises(Stuck, restored.response.json)
        for remnant in restored.request, restored.request.url, restored.api_key, restored.response.headers:
            self.assertRegex(f"{remnant} {remnant!s} {remnant:>9}", r"^(<Declined\S+ of a stored error> ?){3}$")

    def test_message_of_an_own_error_is_redacted(self) -> None:
        self.assertEqual(again(unibus.CallError("gone", "https://shop/?key=SECRET")).message, "https://shop/?key=***")

    def test_text_that_needs_more_than_was_stored_is_still_printed(self) -> None:
        class Failed(Exception):
            def __str__(self) -> str:
                return f"failed: {self.args[0].close.__name__}"

        restored = again(Failed(Response()))
        self.assertIsInstance(restored, Failed)
        self.assertIn("Failed: failed: close", "".join(traceback.format_exception(restored)))

    @unittest.skipIf(sys.version_info < (3, 11), "groups came with Python 3.11")
    def test_group_keeps_a_member_of_each_class(self) -> None:
        members = [*(ValueError("x" * 100) for _ in range(500)), Declined(reason="last")]
        restored = again(ExceptionGroup("steps", members))  # noqa: F821
        self.assertEqual(restored.subgroup(Declined).exceptions[0].reason, "last")
        self.assertIsNotNone(restored.subgroup(ValueError))

    def test_class_inside_a_handler_is_that_of_each_run(self) -> None:
        def run() -> type[Exception]:
            class Local(Exception):
                pass

            return Local

        text = freeze(run()("no"))
        replays = [run(), run()]
        self.assertTrue(all(isinstance(thaw(text, Stuck), each) for each in replays))

    def test_class_is_found_without_an_import(self) -> None:
        def stored(*names: str) -> Exception:
            return thaw(json.dumps({"python": names, "text": "no"}), Stuck)

        unloaded = stored("this:BankError", "builtins:ConnectionError")
        self.assertEqual((type(unloaded).__name__, isinstance(unloaded, OSError), "this" in sys.modules), ("BankError", True, False))
        self.assertIs(type(stored("__main__:Empty", "builtins:Exception")), Empty)
        self.assertRaisesRegex(UnrestorableError, "no class Renamed any more.*alias", stored, f"{__name__}:Renamed", "builtins:Exception")
        with patch.dict(globals(), Renamed=Declined):
            self.assertIs(type(stored(f"{__name__}:Renamed", "builtins:Exception")), Declined)

    def test_any_error_fits_and_a_long_text_keeps_both_ends(self) -> None:
        cycle: list[object] = []
        cycle += [cycle] * 40
        looping = Declined(reason="a" + "ü" * 100_000 + "z", cycle=cycle, count=10**5000, code=7)
        looping.__cause__ = looping
        restored = again(looping)
        self.assertRegex(str(restored), r"^declined: aü+\[\.\.\.\]ü+z$")
        self.assertEqual(restored.code, 7)
        self.assertIsInstance(again(Unprintable()), Unprintable)
        self.assertIsInstance(again(Declined(reason="wide", **{f"field{n}": n for n in range(2000)})), Declined)

    def test_error_says_where_it_first_happened(self) -> None:
        restored = again(again(caught(lambda: throw(KeyError()))))
        self.assertRegex(restored.__notes__[0], r"first happened\n  at throw \(tests/test_stored_errors.py:\d+\)\n  at <lambda>")

    def test_data_that_is_no_error_is_refused(self) -> None:
        for text in [
            "",
            "[]",
            "[" * 4000,
            '{"java":["java.io.IOException"]}',
            '{"python":["builtins:SystemExit"]}',
            '{"python":["subprocess:Popen"],"args":["true"]}',
            '{"python":["builtins:KeyError"],"fields":7}',
            json.dumps({"python": ["builtins:KeyError"], "text": "x" * 5000}),
        ]:
            self.assertRaises(UnrestorableError, thaw, text, Stuck)

    @asynchronous
    async def test_replay_takes_the_same_except_for_any_error(self) -> None:
        for error in Panic(), Frozen(1), Empty(), Unprintable():
            works = []

            async def pay(job: unibus.IncomingJob, error: BaseException = error, works: list[str] = works) -> str:
                try:
                    return await job.step("card", lambda: works.append("card") or throw(error))
                except type(error):
                    paid = await job.step("invoice", lambda: works.append("invoice") or "invoice")
                await job.sleep("clearing", 60)
                return paid

            self.assertEqual(((await FakeJob("").run(pay)).text, works), ("invoice", ["card", "invoice"]))


class FailedAttemptsTest(BusTest):
    @asynchronous
    async def test_whatever_a_handler_raises_is_a_failed_attempt_with_its_name(self) -> None:
        errors = {type(each).__name__: each for each in (Panic(), GeneratorExit(), Frozen(1), Empty(), Unprintable(), unibus.JobSleep())}

        def fail(job: unibus.IncomingJob | sync.IncomingJob) -> None:
            raise errors[job.text]

        async def plain(job: unibus.IncomingJob) -> None:
            fail(job)

        async def stepping(job: unibus.IncomingJob) -> None:
            await asyncio.gather(job.step("work", lambda: fail(job)))

        async def branching(job: unibus.IncomingJob) -> None:
            await asyncio.create_task(plain(job))

        def blocking(job: sync.IncomingJob) -> None:
            job.step("work", lambda: fail(job), timeout=60)

        queue = await self.alice.create_room(queue=True, history=SMALL)
        for service, handler in enumerate([plain, stepping, branching, unibus.in_thread(fail), unibus.in_thread(blocking)]):
            async with queue.work(f"s{service}", handler):
                for name in errors:
                    with self.subTest(service=service, error=name), self.assertLogs("unibus"):
                        job = await queue.submit(f"s{service}", name, attempts=1)
                        with self.fails("failed"):
                            await job.result()
                        self.assertEqual([each.message.partition("\n")[0] for each in (await job.info()).errors], [name])

    @asynchronous
    async def test_failed_job_says_where_without_texts_and_a_call_does_not(self) -> None:
        async def handler(_: object) -> None:
            json.loads("SECRET")

        queue = await self.alice.create_room(queue=True, history=SMALL)
        with self.assertLogs("unibus"):
            async with queue.work("parse", handler), queue.serve("call", handler):
                job = await queue.submit("parse", "", attempts=1)
                with self.assertRaises(unibus.CallError) as of_job:
                    await job.result()
                with self.assertRaises(unibus.CallError) as of_call:
                    await queue.request("call", "")
        self.assertRegex(of_job.exception.message, r"^JSONDecodeError\n  at handler \(tests/test_stored_errors.py:\d+\)$")
        self.assertEqual(of_call.exception.message, "JSONDecodeError")

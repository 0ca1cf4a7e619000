"""Runs the Python examples of the manual's guides, as they stand in the pages."""

import ast
import asyncio
import contextlib
import functools
import inspect
import io
import json
import os
import re
import tempfile
import textwrap
from datetime import datetime, timezone
from pathlib import Path
from typing import Any
from unittest.mock import AsyncMock, Mock

import unibus
import unibus.sync
from tests import ROOT
from tests.harness import HOME, BusTest, asynchronous, next_line, program, waiting
from unibus.testing import FakeJob, FakeValues


class Guide:
    """The examples of a page, which share their variables. A comment such as ``# The caller:`` divides a block into examples."""

    def __init__(self, page: str, **variables: object) -> None:
        self._page = ROOT / "../../docs/guides" / page
        self.variables: dict[str, Any] = {"asyncio": asyncio, "unibus": unibus, **variables}

    def example(self, text: str) -> str:
        """Returns the first example that contains the text."""
        blocks = re.findall(r"(?s)```python\n(.*?)```", self._page.read_text())
        found: list[str] = [code for block in blocks for code in re.split(r"(?m)^# .*:\n", block) if text in code]
        assert found, f"{self._page.name} has no example with {text}"
        return found[0]

    async def run(self, text: str) -> str:
        """Runs an example, and returns what it has printed."""
        output = io.StringIO()
        self.variables["print"] = functools.partial(print, file=output)
        result = eval(compile(self.example(text), self._page.name, "exec", ast.PyCF_ALLOW_TOP_LEVEL_AWAIT), self.variables)
        if inspect.iscoroutine(result):
            await result
        return output.getvalue().strip()

    async def handler(self, name: str) -> Any:
        await self.run(f"def {name}(")
        return self.variables[name]


class GuidesTest(BusTest):
    @asynchronous
    async def test_messages(self) -> None:
        room, _ = await self.shared_room(history=True)
        book = AsyncMock(side_effect=InterruptedError)
        guide = Guide("messages.md", room=room, book=book)
        async with program("-c", guide.example("def main").replace("team.chat", room.id)) as sender:
            self.assertEqual(await next_line(sender), "Build 42 is green")
        self.assertEqual(await guide.run("room.history"), "Build 42 is green")
        with self.assertRaises(InterruptedError):
            await guide.run("saved=")
        self.assertEqual(book.call_args.args[0].text, "Build 42 is green")

    @asynchronous
    async def test_first_call(self) -> None:
        room, _ = await self.shared_room()
        guide = Guide("calls.md", room=room)
        async with program("-c", guide.example("def main").replace("team.chat", room.id)):
            self.assertEqual(await guide.run('request("greet"'), "Hello, Alice")
            self.assertEqual(await guide.run("room.present"), "bob greet")

    @asynchronous
    async def test_streams_bursts_and_errors_of_calls(self) -> None:
        room, _ = await self.shared_room()
        guide = Guide("calls.md", room=room, texts=["a", "b", "c"])
        async with room.serve("ask", await guide.handler("ask")):
            self.assertEqual(await guide.run('stream("ask"'), "You asked: Why?")
        async with room.serve("session", unibus.IncomingCall.text):
            await guide.run("instance=")
        async with room.serve("embed", unibus.IncomingCall.text, concurrency=1):
            await guide.run("asyncio.gather")
            self.assertEqual([reply.text for reply in guide.variables["replies"]], ["a", "b", "c"])
        async with room.serve("build-log", lambda _: Guide("calls.md").run("raise unibus.CallError")):
            self.assertEqual(await guide.run("except unibus.CallError"), "not-found yes")

    @asynchronous
    async def test_two_way_calls(self) -> None:
        room, _ = await self.shared_room()
        guide = Guide("calls.md", room=room)
        async with room.serve("echo", await guide.handler("echo")):
            self.assertEqual(await guide.run('call("echo"'), "one\n['last']")
        async with room.serve("store", await guide.handler("store")):
            self.assertEqual(await guide.run("half_close"), "['ready']\nthe report")

    @asynchronous
    async def test_blocking_programs(self) -> None:
        room, _ = await self.shared_room()
        queue, _ = await self.shared_room(queue=True)
        guide = Guide("python.md")
        code = guide.example("What broke") + guide.example("bus.run")
        code = code.replace("team.chat", room.id).replace("team.jobs", queue.id)
        async with room.serve("ask", unibus.IncomingCall.text), program("-uc", code) as process:
            self.assertEqual(await next_line(process), "What broke the build?")
            job = await queue.submit("count", json={"text": "a b"})
            self.assertEqual((await job.result()).json(), {"words": 2})
            self.assertEqual((await room.request("echo", "hi", wait=True)).text, "hi")

    @asynchronous
    async def test_blocking_handlers(self) -> None:
        queue, _ = await self.shared_room(queue=True)
        pages: list[int] = []
        guide = Guide("python.md", queue=queue, render=pages.append)
        guide.variables["count"] = await guide.handler("convert")
        await guide.run("in_thread")
        await (await queue.submit("count", json=[1, 2])).result()
        self.assertEqual(pages, [1, 2])

    @asynchronous
    async def test_draining_worker(self) -> None:
        queue, _ = await self.shared_room(queue=True)
        main = textwrap.indent(Guide("workers.md").example("drain=").replace("team.jobs", queue.id), "    ")
        code = f"import asyncio, unibus\nasync def report(job): return job.text\nasync def main():\n{main}\nasyncio.run(main())"
        async with program("-c", code):
            self.assertEqual((await (await queue.submit("report", "sales")).result()).text, "sales")

    @asynchronous
    async def test_jobs(self) -> None:
        room, _ = await self.shared_room(queue=True)
        guide = Guide("jobs.md", room=room, shout=AsyncMock(return_value="OK"))
        async with program("-c", guide.example("def main").replace('"team.jobs"', repr(room.id))):
            self.assertEqual(await guide.run("greeting-17"), "HELLO")
            self.assertEqual(await guide.run("job.info"), "done")
            await guide.run("submit_all")
            self.assertEqual([(await page.result()).text for page in guide.variables["pages"]], ["ONE", "TWO"])
        await guide.run("traceparent")
        (traced,) = await room.jobs()
        self.assertIn("traceparent", (await (await room.job(traced.id)).content()).headers)
        await guide.run("priority=")
        self.assertEqual((await (await room.submit("answer", "Bye", group="conversation-7")).result()).text, "OK")

    @asynchronous
    async def test_search_pause_and_tenants(self) -> None:
        room, _ = await self.shared_room(queue=True)
        guide = Guide("jobs.md", room=room)
        self.assertEqual(await guide.run("tags="), "shout 4711")
        self.assertEqual(await guide.run("search.loss"), "")
        await guide.run("run_now")
        self.assertEqual((await guide.variables["job"].info()).phase, "waiting")
        guide = Guide("jobs.md", room=room, send=AsyncMock(return_value="sent"), text="draft")
        for example in "tenant=", "tenant_rate=", "debounce=", "debounce=":
            await guide.run(example)
        self.assertEqual([await guide.run("account-7"), await guide.run("account-7")], ["False", "True"])
        self.assertEqual([(await (await room.job(job.id)).result()).text async for job in room.search_jobs(tenant="acme")], ["sent"])

    @asynchronous
    async def test_retries(self) -> None:
        room, _ = await self.shared_room(queue=True)
        guide = Guide("job-retries.md", room=room, bank_is_busy=AsyncMock(side_effect=[True, False]))
        charge = await guide.handler("charge")
        with self.fails("bank-busy"):
            await FakeJob("order-17").run(charge)
        async with room.work("charge", charge):
            await guide.run("attempts=")
            self.assertEqual((await guide.variables["job"].result()).text, "charged")
            with self.fails("bad-order"):
                await (await room.submit("charge", "17")).result()
        self.assertEqual(await guide.run(".retry()"), "1 bad-order This is not an order number.")

    @asynchronous
    async def test_schedules(self) -> None:
        room, _ = await self.shared_room(queue=True)
        guide = Guide("jobs.md", room=room, datetime=datetime, timezone=timezone)
        await guide.run("delay=")
        await guide.run("cron=")
        self.assertEqual([job.service for job in await room.jobs()], ["remind", "remind"])
        self.assertEqual([schedule.zone for schedule in await room.schedules()], ["Europe/Berlin"])
        await guide.run("if_busy=")
        job = FakeJob("", tick=datetime(2030, 1, 7, tzinfo=timezone.utc))
        self.assertEqual((await job.run(await guide.handler("report"))).text, "the week before 2030-01-07")

    @asynchronous
    async def test_typed_values(self) -> None:
        guide = Guide("jobs.md", room=await self.alice.create_room(queue=True))
        self.assertEqual(await guide.run("input=Order"), "500")

    @asynchronous
    async def test_steps(self) -> None:
        job = FakeJob("tea")
        result = await job.run(await Guide("job-steps.md", ask_model=str).handler("article"))
        self.assertEqual((result.text, job.sleeps), ("Improve: Write about tea", {"cool-off": 3600}))
        quote = await Guide("job-steps.md", ask_supplier=lambda: "12 EUR").handler("quote")
        self.assertEqual((await FakeJob("").run(quote)).text, "12 EUR")

    @asynchronous
    async def test_saga_undoes_only_after_the_last_try(self) -> None:
        for last, refunds in (None, 0), (unibus.PermanentError("lost", "the parcel is lost"), 1):
            ship, refund = AsyncMock(side_effect=[*[ConnectionError()] * 4, last]), AsyncMock(return_value=None)
            order = await Guide("job-steps.md", reserve=str, release=str, charge=lambda: 7, ship=ship, refund=refund).handler("order")
            with self.fails("lost") if refunds else contextlib.nullcontext():
                await FakeJob("").run(order)
            self.assertEqual((ship.await_count, refund.await_args_list), (5, [((7,),)] * refunds))

    @asynchronous
    async def test_reminder_and_first_of_two(self) -> None:
        remind = AsyncMock(return_value=None)
        guide, job = Guide("job-flows.md", send_reminder=remind), FakeJob("the report")
        review = await guide.handler("review")
        with self.assertRaises(AssertionError):
            await job.run(review)
        job.answer("review", "yes")
        self.assertEqual(((await job.run(review)).text, remind.call_count), ("yes", 1))
        job = FakeJob("")
        job.answer("support", "agreed")
        self.assertEqual((await job.run(await guide.handler("discount"))).text, "agreed")


class FlowGuidesTest(BusTest):
    @asynchronous
    async def test_children_and_signals(self) -> None:
        guide = Guide("job-flows.md", room=await self.alice.create_room(queue=True))
        self.assertEqual(await guide.run("def report"), "HIGH TIDE")
        job = FakeJob("high tide", children={"read": "text", "page[1]": "more"})
        job.signal("approve", "yes")
        self.assertEqual(((await job.run(guide.variables["report"])).text, list(job.spawned)), ("text more", ["page[0]", "page[1]"]))
        result = await FakeJob('["a", "b"]', children={"page[0]": "A"}).run(await guide.handler("survey"))
        self.assertEqual(result.json(), ["A", "deadline"])
        result = await FakeJob('["de"]', children={"text[de]": "Flut"}).run(await guide.handler("publish"))
        self.assertEqual(result.json(), ["Flut"])
        self.assertEqual((await FakeJob('["a", "b"]', children={"read": ""}).run(await guide.handler("load"))).json(), 2)

    @asynchronous
    async def test_questions(self) -> None:
        room, _ = await self.shared_room(queue=True)
        guide = Guide("job-flows.md", room=room)
        await room.work("refund", await guide.handler("refund"))
        job = await room.submit("refund", "48 EUR")
        await waiting(job, "signal")
        await guide.run("room.questions")
        self.assertEqual((await job.result()).text, "approved by alice")

    @asynchronous
    async def test_output(self) -> None:
        guide = Guide("job-steps.md", room=await self.alice.create_room(queue=True))
        self.assertEqual(await guide.run("def write"), "high tide")
        job = FakeJob("high tide")
        await job.run(guide.variables["write"])
        self.assertEqual([part.text for part in job.emitted], ["high ", "tide "])
        guide.variables["json"] = json
        events = await guide.handler("events")
        silent = await guide.variables["room"].submit("absent")
        async with contextlib.aclosing(events(silent)) as lines:
            self.assertEqual(await anext(lines), ":\n\n")

    @asynchronous
    async def test_values(self) -> None:
        room, apply = await self.alice.create_room(queue=True), Mock(side_effect=InterruptedError)
        guide = Guide("job-flows.md", room=room, apply=apply)
        self.assertEqual(await guide.run("values.list"), "small ['settings/model']")
        next_number = await guide.handler("next_number")
        self.assertCountEqual(await asyncio.gather(*(next_number(room.values) for _ in range(5))), range(1, 6))
        self.assertEqual(await next_number(FakeValues({"last-number": 41})), 42)
        await room.values.put("settings/tone", "dry")
        with self.assertRaises(InterruptedError):
            await guide.run("values.watch")
        apply.assert_called_once_with("settings/tone", await room.values.get("settings/tone"))


class FileGuidesTest(BusTest):
    def setUp(self) -> None:
        self.addCleanup(os.chdir, Path.cwd())
        self.folder = Path(tempfile.mkdtemp(dir=HOME))
        os.chdir(self.folder)

    @asynchronous
    async def test_files(self) -> None:
        guide = Guide("files.md", room=await self.alice.create_room())
        (self.folder / "report.pdf").write_text("sales")
        self.assertEqual((await guide.run("keep="), (self.folder / "copy.pdf").read_text()), ("5", "sales"))
        self.assertEqual(await guide.run("status.txt"), "['report.pdf', 'status.txt']")

    @asynchronous
    async def test_large_jobs(self) -> None:
        guide = Guide("files.md", room=await self.alice.create_room(queue=True), Path=Path, tempfile=tempfile)
        (self.folder / "data.csv").write_text("a,b\n" * 250_000)
        await guide.run("save_result")
        self.assertEqual((self.folder / "lines.txt").read_text(), "250000")
        self.assertEqual(await FakeJob("a,b").run(await guide.handler("shout")), unibus.Content(b"A,B", "text/csv"))

"""Tests the order and the bytes of writes, and what reads confirm."""

import asyncio
import contextlib
import threading
from typing import Any
from unittest import mock

import unibus
import unibus.sync
from tests.harness import SMALL, BusTest, asynchronous, eventually
from unibus.testing import FakeJob, FakeValues

LARGE = 900 << 10


class WriteTest(BusTest):
    @asynchronous
    async def test_group_keeps_the_order_and_bytes_of_its_calls_and_holds_up_no_other(self) -> None:
        queue = await self.alice.create_room(queue=True, history=SMALL)
        self.addCleanup((may_copy := threading.Event()).set)
        buffer, value, write = bytearray(b"4" * LARGE), [3], unibus._files._write
        ran: list[str] = []
        with mock.patch("unibus._files._write", lambda *given: may_copy.wait() and write(*given)):
            requests = [unibus.JobRequest("s", "2" * LARGE, group="g"), unibus.JobRequest("s", json=value, group="g")]
            first = asyncio.gather(queue.submit("s", "1" * LARGE, group="g"), queue.submit_all(requests))
            cancelled = asyncio.ensure_future(queue.submit("s", "never", group="g"))
            rest = asyncio.gather(queue.submit("s", buffer, group="g"), queue.submit("s", "5", group="g"))
            await queue.submit("other", group="g")
            buffer[0] = value[0] = 0
            cancelled.cancel()
            await (await queue.submit("s", group="other")).cancel()
            may_copy.set()
            await first
        async with queue.work("s", unibus.in_thread(lambda job: ran.append(job.text[:3]))):
            await (await rest)[-1].result()
        self.assertEqual(ran, ["111", "222", "[3]", "444", "5"])

    @asynchronous
    async def test_children_have_the_contents_of_the_call(self) -> None:
        async def parent(job: unibus.IncomingJob) -> bytes:
            buffer, value = bytearray(b"1"), [2]
            spawns = asyncio.gather(job.spawn("bytes", "echo", buffer), job.spawn("json", "echo", json=value))
            await asyncio.sleep(0)  # lets the tasks begin
            buffer[0] = value[0] = 0
            return b"".join(result.data for result in await job.join(await spawns))

        queue = await self.alice.create_room(queue=True, history=SMALL)
        async with queue.work("parent", parent), queue.work("echo", unibus.in_thread(lambda job: job.data)):
            self.assertEqual((await (await queue.submit("parent")).result()).text, "1[2]")
        self.assertEqual((await FakeJob("", children={"echo": lambda child: child.content or child.json}).run(parent)).text, "1[2]")

    @asynchronous
    async def test_cut_emoji_arrives_whole_and_a_lone_half_is_replaced(self) -> None:
        def handler(job: unibus.sync.IncomingJob) -> None:
            job.emit("a\ud83d")
            job.step("other", lambda: job.emit("\ude00b\ud83d"))
            job.emit("\ude00")
            job.emit("\ud83d")
            job.progress("\ud83d")

        await (job := FakeJob("")).run(unibus.in_thread(handler))
        self.assertEqual([part.text for part in job.emitted], ["a", "\ufffdb", "\ufffd", "\U0001f600", "\ufffd"])


class ReadTest(BusTest):
    @asynchronous
    async def test_timed_read_loses_nothing_and_confirm_outlasts_an_exit(self) -> None:
        room = await self.alice.create_room(history=SMALL)
        with contextlib.suppress(SystemExit):
            async with room.subscribe(saved="bot") as messages:
                with self.assertRaises(TimeoutError):
                    await messages.next(timeout=0)
                await asyncio.gather(room.publish("restart"), room.publish("next"))
                self.assertEqual((await messages.next(timeout=600)).text, "restart")
                messages.confirm()
                raise SystemExit
        await messages.aclose()
        async with room.subscribe(saved="bot") as messages:
            self.assertEqual((await messages.next()).text, "next")

    @asynchronous
    async def test_reads_at_the_same_time_confirm_nothing(self) -> None:
        room = await self.alice.create_room(history=SMALL)
        await asyncio.gather(*map(room.publish, "abc"))
        for _ in range(2):
            messages = room.subscribe(saved="bot", start="beginning")
            await eventually(lambda: len(messages._exchange.items) == 3)  # noqa: B023
            self.assertEqual([each.text for each in await asyncio.gather(*(messages.next() for _ in "abc"))], list("abc"))
            await messages.aclose()

    def test_blocking_stream_that_was_left_does_not_seem_complete(self) -> None:
        changes = FakeValues({"a": 1}).blocking.watch()
        for _ in changes:
            break
        with self.fails("cancelled", "`with`"):
            list(changes)

    def test_interrupted_blocking_read_leaves_its_value(self) -> None:
        def interrupt(outcome: Any, loop: object) -> None:
            outcome.get()
            raise KeyboardInterrupt

        with FakeValues({"a": 1, "b": 2}).blocking.watch() as changes:
            with mock.patch("unibus.sync._waits._take", interrupt), self.assertRaises(KeyboardInterrupt):
                changes.next()
            changes.confirm()
            self.assertEqual(changes.next().name, "a")

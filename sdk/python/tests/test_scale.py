"""Tests a thousand jobs, children or watches at once."""

import asyncio
import contextlib

import unibus
from tests.harness import (
    BusTest,
    asynchronous,
)
from tests.test_flows import echo
from unibus import JobRequest


class ScaleTest(BusTest):
    @asynchronous
    async def test_bulk_says_what_was_accepted(self) -> None:
        queue = await self.alice.create_room(queue=True, history=unibus.Retention(max_bytes=4 << 20))
        self.assertEqual(await queue.submit_all([]), [])
        with self.assertRaises(unibus.BulkSubmitError) as malformed:
            await queue.submit_all(unibus.JobRequest("no name" if number == 1100 else "bulk") for number in range(1200))
        self.assertEqual((malformed.exception.code, len(malformed.exception.accepted)), ("invalid-params", 1100))
        with self.assertRaises(unibus.BulkSubmitError) as full:
            await queue.submit_all([unibus.JobRequest("bulk", "x" * 500_000)] * 12)
        self.assertEqual(full.exception.code, "queue-full")
        accepted = malformed.exception.accepted + full.exception.accepted
        self.assertEqual([job.id for job in await queue.jobs()], [job.id for job in accepted])

    @asynchronous
    async def test_thousand_children_need_several_lines_each_way(self) -> None:
        async def parent(job: unibus.IncomingJob) -> list[int]:
            children = await job.spawn_all("page", (JobRequest("echo", f"{n:3000}") for n in range(1000)))
            return [int(result.text) for result in await job.join(children)]

        queue, bobs = await self.shared_room(queue=True)
        async with bobs.work("echo", echo, concurrency=64), queue.work("many", parent):
            self.assertEqual((await (await queue.submit("many")).result()).json(), list(range(1000)))

    @asynchronous
    async def test_long_list_is_checked_first_and_joined_in_parts(self) -> None:
        async def parent(job: unibus.IncomingJob) -> list[object]:
            rows = [JobRequest("nobody")] * (27_000 if job.text == "many" else 5001)
            children = await job.spawn_all("row", [*rows, JobRequest("echo", "last", key="k" if job.text == "key" else None)])
            await job.join(children[-1:])
            outcomes = await job.join(children, timeout=0, return_exceptions=True)
            return [len(outcomes), *(each.code if isinstance(each, unibus.CallError) else each.text for each in outcomes[-2:])]

        queue = await self.alice.create_room(queue=True, history=unibus.Retention(max_bytes=8 << 20))
        async with queue.work("echo", echo), queue.work("import", parent):
            for text, code, advice in ("many", "too-many-children", "room resize"), ("key", "invalid-child", "key"):
                job = await queue.submit("import", text)
                with self.fails(code, advice):
                    await job.result()
                self.assertFalse((await job.info()).children)
            self.assertEqual((await (await queue.submit("import")).result()).json(), [5002, "deadline", "last"])

    @asynchronous
    async def test_watches_hold_back_no_call(self) -> None:
        queue, bobs = await self.shared_room(queue=True)
        async with contextlib.AsyncExitStack() as stack:
            await asyncio.gather(*(stack.enter_async_context(queue.values.watch()) for _ in range(1024)))
            async with bobs.serve("hello", lambda _: asyncio.sleep(0, "hi")), queue.call("hello") as call:
                self.assertEqual((await anext(call)).text, "hi")

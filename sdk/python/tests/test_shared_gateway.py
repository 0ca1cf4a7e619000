"""Tests several buses at one real shared gateway."""

import asyncio
import contextlib
import hashlib
import os
import tempfile
from pathlib import Path
from unittest import mock

import unibus
from tests.harness import HOME, SMALL, Test, asynchronous, eventually, shared_gateway, socket_path, users


class SharedGatewayTest(Test):
    def setUp(self) -> None:
        self.stack = contextlib.ExitStack()
        self.addCleanup(self.stack.close)
        self.profile, self.path = users.profile("sharer"), socket_path()
        self.gateway = self.stack.enter_context(shared_gateway(self.profile, self.path))
        self.stack.enter_context(mock.patch.dict(os.environ, UNIBUS_GATEWAY=self.path, UNIBUS_PROFILE=self.profile))

    @asynchronous
    async def test_slots_add_up_also_at_the_next_gateway(self) -> None:
        begun: list[str] = []

        async def meet(job: unibus.IncomingJob) -> str:
            begun.append(job.id)
            await eventually(lambda: len(begun) % 2 == 0)
            return "met"

        async def run_pair() -> None:
            jobs = await queue.submit_all([unibus.JobRequest("meet")] * 2)
            self.assertEqual([(await job.result()).text for job in jobs], ["met", "met"])

        async with unibus.connect() as first, unibus.connect() as second:
            queue = await first.create_room(queue=True, history=SMALL)
            other = await second.room(queue.id)
            await queue.work("meet", meet, concurrency=1)
            await other.work("meet", meet, concurrency=1, rate_limit=(100, 1))
            await run_pair()
            late = await queue.submit("late", "done")
            result = asyncio.ensure_future(late.result())
            await late.info()
            with self.assertLogs("unibus") as logs:
                self.gateway.kill()
                self.gateway.wait()
                self.stack.enter_context(shared_gateway(self.profile, self.path))
                await eventually(lambda: len(logs.output) >= 2)
            await other.work("late", unibus.in_thread(lambda job: job.text))
            self.assertEqual((await result).text, "done")
            await run_pair()

    @asynchronous
    async def test_saves_keep_the_rules_of_a_private_gateway(self) -> None:
        folder = Path(tempfile.mkdtemp(dir=HOME))
        (folder / "old").touch(0o600)
        (folder / "link").symlink_to("old")
        async with unibus.connect() as bus:
            files = (await bus.create_room()).files
            await files.put(b"new", name="report")
            await asyncio.gather(*(files.get("report", folder / "old") for _ in range(70)))
            with self.fails("local-file", "is not replaced"):
                await files.get("report", folder / "link")
            with self.fails("local-file", "there is no file or directory"):
                await files.get("report", folder / "absent/report")
            with self.fails("local-file"):
                await files.get("report", folder / "old/report")
            with self.fails("local-file", "no regular file"):
                await files.put(folder)
        self.assertEqual(((folder / "old").read_text(), (folder / "old").stat().st_mode & 0o777), ("new", 0o600))
        self.assertEqual(sorted(os.listdir(folder)), ["link", "old"])

    @asynchronous
    async def test_download_keeps_only_the_right_parts_of_a_leftover(self) -> None:
        folder = Path(tempfile.mkdtemp(dir=HOME))
        content = os.urandom(1 << 20)
        async with unibus.connect() as bus:
            files = (await bus.create_room()).files
            stored = await files.put(content, name="report")
            hidden = folder / f".unibus-{hashlib.sha256(f'{stored.id}/report'.encode()).hexdigest()[:32]}.part"
            damaged = content[:300_000] + bytes(100) + content[300_100:]
            for leftover, missing in (content[:600_000], 2), (damaged, 3), (bytes(2 << 20), 4), (content * 2, 0):
                hidden.write_bytes(leftover)
                with mock.patch("unibus._wire.chunk", wraps=unibus._wire.chunk) as received:
                    self.assertEqual((await files.get("report", folder / "report")).read_bytes(), content)
                self.assertEqual(received.call_count, missing)
                self.assertEqual(os.listdir(folder), ["report"])
            (folder / "other").write_text("other")
            hidden.symlink_to("other")
            self.assertEqual((await files.get("report", folder / "report")).read_bytes(), content)
            self.assertEqual((folder / "other").read_text(), "other")

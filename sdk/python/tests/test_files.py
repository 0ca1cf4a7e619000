import asyncio
import io
import pickle
import tempfile
import threading
from collections.abc import Iterator
from pathlib import Path

import unibus
from tests.harness import TIMEOUT, BusTest, asynchronous, run
from unibus._local_files import reading
from unibus.testing import FakeJob

LARGE = b"abcdefg" * 2_500_000


class FilesTest(BusTest):
    def setUp(self) -> None:
        super().setUp()
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.folder = Path(directory.name)

    def test_file_that_changes_while_it_is_staged_is_refused(self) -> None:
        (path := self.folder / "log").write_text("one")
        with self.fails("file-changed", "has changed"), reading(str(path)):
            path.write_text("one, two")

    @asynchronous
    async def test_files_pass_as_paths_and_as_streams(self) -> None:
        mine, theirs = await self.shared_room(history=True)
        data = b"abcdefg" * 200_000
        (self.folder / "report.pdf").write_bytes(data)
        report = await mine.files.put(self.folder / "report.pdf", keep=3600)
        await mine.files.put(mine.files.read(report.id), name="../copy")
        await mine.files.put(io.BytesIO(), name="-")

        notice = unibus.FileNotice(id=report.id, name="report.pdf", type="application/pdf", size=len(data))
        self.assertEqual((await theirs.page()).messages[0].file, notice)
        self.assertTrue((await theirs.files.get("../copy", self.folder)).read_bytes() == data)
        self.assertEqual([chunk async for chunk in theirs.files.read("-")], [])
        with self.fails("local-file", "is not replaced"):
            await theirs.files.get("report.pdf", self.folder)
        with self.fails("local-file", "absent"):
            await mine.files.put(self.folder / "absent")
        with self.fails("local-file", "no such directory"):
            await theirs.files.get("report.pdf", f"{self.folder}/inbox/")
        await mine.files.delete("-")
        self.assertEqual(await theirs.files.list(), [report, await theirs.files.find("../copy")])

    @asynchronous
    async def test_contents_and_results_above_their_inline_limits_become_files(self) -> None:
        mine, theirs = await self.shared_room(queue=True)
        worker = await theirs.work("echo", unibus.in_thread(lambda job: job.text), inline_limit=4)
        self.addCleanup(lambda: run(worker.aclose()))
        for text in ["abc", "abcd", "abcde"]:
            job = await mine.submit("echo", text, inline_limit=3)
            self.assertEqual((await job.result()).text, text)
        self.assertEqual(sorted(file.size for file in await mine.files.list(all=True)), [4, 5, 5])
        with self.assertRaisesRegex(unibus.UnibusError, "from 0 to 917504"):
            await mine.submit("echo", inline_limit=-1)

    @asynchronous
    async def test_jobs_and_results_have_any_size(self) -> None:
        mine, theirs = await self.shared_room(queue=True)
        worker = await theirs.work("copy", unibus.in_thread(lambda job: b"".join(job.chunks())), drop_old_results=True)
        self.addCleanup(lambda: run(worker.aclose()))
        texts = ["small", "x" * (1 << 20)]
        jobs = await mine.submit_all(unibus.JobRequest("copy", text) for text in texts)
        self.assertTrue([(await job.result()).text for job in jobs] == texts)
        self.assertEqual([file.kind for file in await mine.files.list(all=True)], ["job", "job"])
        with self.assertRaises(OSError):
            await jobs[0].save_result(f"{self.folder}/inbox/")

        (self.folder / "in").write_bytes(LARGE)
        job = await mine.submit("copy", self.folder / "in")
        result = await job.result()
        with self.fails("deadline"):
            await job.save_result(self.folder / "out", timeout=0.001)
        await job.save_result(self.folder / "out", timeout=TIMEOUT)
        self.assertTrue((self.folder / "out").read_bytes() == b"".join([chunk async for chunk in result.chunks()]) == LARGE)
        chunks = aiter(result.chunks())
        read = asyncio.ensure_future(anext(chunks))
        asyncio.get_running_loop().call_soon(read.cancel)
        await asyncio.wait([read])
        with self.fails("cancelled", "asyncio.wait"):
            await anext(chunks, None)
        self.assertIn("size=17500000", repr(result))
        self.assertIn("data=b'small'", repr(await jobs[0].result()))
        self.assertEqual(len({result, await job.result(), pickle.loads(pickle.dumps(result)), await jobs[1].result()}), 2)
        with self.fails("too-large", "chunks()"):
            _ = result.text

    @asynchronous
    async def test_blocking_source_does_not_hold_up_the_loop(self) -> None:
        loop, has_run = asyncio.get_running_loop(), threading.Event()

        def source() -> Iterator[bytes]:
            loop.call_soon_threadsafe(has_run.set)
            assert has_run.wait(TIMEOUT)
            yield b"late"

        self.assertEqual((await (await self.alice.create_room()).files.put(source(), name="slow")).size, 4)

    def test_fake_job_has_the_limit_of_a_real_one(self) -> None:
        with self.fails("too-large"):
            FakeJob(LARGE).run_sync(lambda job: job.data)
        self.assertTrue(FakeJob(LARGE).run_sync(lambda job: b"".join(job.chunks())).data == LARGE)

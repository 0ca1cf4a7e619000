import io
import tempfile
from pathlib import Path

import unibus
from tests.harness import BusTest, asynchronous


class FilesTest(BusTest):
    def setUp(self):
        super().setUp()
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.folder = Path(directory.name)

    @asynchronous
    async def test_files_pass_as_paths_and_as_streams(self):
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
        with self.assertRaisesRegex(unibus.UnibusError, "is not replaced"):
            await theirs.files.get("report.pdf", self.folder)
        await mine.files.delete("-")
        self.assertEqual(await theirs.files.list(), [report, await theirs.files.find("../copy")])

    @asynchronous
    async def test_jobs_and_results_have_any_size(self):
        mine, theirs = await self.shared_room(queue=True)
        await theirs.work("copy", unibus.in_thread(lambda job: b"".join(job.chunks())))
        texts = ["small", "x" * (1 << 20)]
        jobs = await mine.submit_all(unibus.JobRequest("copy", text) for text in texts)
        self.assertTrue([(await job.result()).text for job in jobs] == texts)

        data = b"abcdefg" * 2_500_000
        (self.folder / "in").write_bytes(data)
        job = await mine.submit("copy", self.folder / "in")
        await job.save_result(self.folder / "out")
        self.assertTrue((self.folder / "out").read_bytes() == data)
        result = await job.result()
        self.assertIn("size=17500000", repr(result))
        with self.assertRaisesRegex(unibus.CallError, "too-large"):
            _ = result.text

import asyncio
import pickle
import re
import textwrap
from datetime import datetime, timezone

from tests import ROOT
from tests.harness import BusTest, Test, asynchronous, next_line, program
from unibus import Content, _wire


class ExamplesTest(BusTest):
    @asynchronous
    async def test_ask_talks_to_answer(self) -> None:
        await self.shared_room("team.chat")
        async with program(ROOT / "examples/answer.py") as worker:
            self.assertEqual(await next_line(worker), "ready")
            for example in "ask.py", "blocking_ask.py":
                async with program(ROOT / "examples" / example) as caller:
                    self.assertEqual(await asyncio.gather(next_line(caller), caller.wait()), ["You asked: What broke the build?", 0])

    @asynchronous
    async def test_work_does_the_job_of_submit_and_ends_at_sigterm(self) -> None:
        queue, _ = await self.shared_room("team.jobs", queue=True)
        async with program(ROOT / "examples/work.py") as worker, program(ROOT / "examples/submit.py") as submitter:
            self.assertEqual(await next_line(submitter), "(Polish (Draft week 12))")
            worker.terminate()
            self.assertEqual(await worker.wait(), 0)
        async with program(ROOT / "examples/blocking_work.py") as worker:
            job = await queue.submit("count", json={"text": "one two"})
            self.assertEqual((await job.result()).json(), {"words": 2})
            worker.terminate()
            self.assertRegex(await next_line(worker), "work count: .* s")
            self.assertEqual(await worker.wait(), 0)


class PackageTest(Test):
    def test_readme_shows_only_code_of_the_examples(self) -> None:
        examples = "".join(path.read_text() for path in ROOT.glob("examples/*.py"))
        blocks = re.findall(r"```python\n(.*?)```", (ROOT / "README.md").read_text(), re.DOTALL)
        self.assertEqual(blocks[:2], [(ROOT / "examples" / name).read_text() for name in ("tasks.py", "ask.py")])
        for block in blocks:
            self.assertTrue(block in examples or textwrap.indent(block, " " * 8) in examples, block)

    def test_version_is_that_of_the_build(self) -> None:
        (version,) = re.findall(r'(?m)^version = "(.*)"', (ROOT / "pyproject.toml").read_text())
        self.assertIn(f"<version>{version}</version>", (ROOT / "../../pom.xml").read_text().split("<packaging>")[0])

    def test_pickle_of_a_release_is_loaded(self) -> None:
        released = b"\x80\x03cunibus._values\nContent\n)\x81](C\x02hiX\n\x00\x00\x00text/plaineb."
        self.assertEqual(pickle.loads(released), Content(b"hi", "text/plain"))

    def test_any_time_of_a_sender_can_be_read(self) -> None:
        self.assertEqual(_wire.time("2026-01-02T03:04:05.123456789Z"), datetime(2026, 1, 2, 3, 4, 5, 123456, timezone.utc))
        self.assertEqual(_wire.time("2026-01-02T03:04:05Z").microsecond, 0)
        self.assertEqual([_wire.time(f"{year}-01-02T03:04:05Z").year for year in ("+12026", "0000", "-0001")], [9999, 1, 1])

"""Runs the example that the README of the repository shows."""

from tests import ROOT
from tests.harness import BusTest, asynchronous, program


class FrontPageTest(BusTest):
    @asynchronous
    async def test_publish_joins_its_children_and_heeds_the_answer(self) -> None:
        queue = await self.alice.create_room(queue=True, flows=True)
        await queue.invite(self.bob.endpoint)  # the program has his profile
        source = (ROOT / "examples/publish.py").read_text().replace("team.jobs", queue.id)
        async with program("-c", source):
            for answer, expected in ("yes", "GOOD MORNING"), ("no", "declined"):
                job = await queue.submit("publish", "good morning")
                await job.signal("approve", answer)
                self.assertEqual((await job.result()).text, expected)

"""Runs the example that the README of the repository shows."""

import asyncio

import unibus
from tests import ROOT
from tests.harness import BusTest, asynchronous, next_line, program


class FrontPageTest(BusTest):
    @asynchronous
    async def test_publish_joins_its_children_and_heeds_only_an_owner(self) -> None:
        queue = await self.alice.create_room(queue=True)
        await queue.invite(self.bob.endpoint)  # the program has his profile
        source = (ROOT / "examples/publish.py").read_text().replace("team.jobs", queue.id)
        async with program("-c", source + "app.run()") as worker:
            for answer, expected in ("yes", "GOOD MORNING"), ("no", "declined"):
                job = await (await self.bob.room(queue.id)).submit("publish", json={"text": "good morning"})
                while not (question := await job.question()):  # noqa: ASYNC110
                    await asyncio.sleep(0.02)
                self.assertEqual(question.text, "Publish GOOD MORNING?")
                with self.assertRaises(unibus.UnibusError):
                    await job.answer("yes")
                await (await queue.job(job.id)).answer(answer)
                self.assertEqual((await job.result()).json(), expected)
            self.assertEqual(await next_line(worker), "GOOD MORNING")

import asyncio
import functools
import itertools
import threading
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import unibus
from tests.harness import TIMEOUT, BusTest, Test, asynchronous
from unibus import sync
from unibus.testing import FakeJob


def answered(**texts: str) -> FakeJob:
    job = FakeJob("")
    for name, text in texts.items():
        job.answer(name, text)
    return job


class FakeQuestionsTest(Test):
    @asynchronous
    async def test_each_answer_serves_once(self) -> None:
        async def handler(job: unibus.IncomingJob) -> object:
            choice = await job.ask("a", "Pay?", choices=["Yes", "No"], allow=["bob"])
            free = await job.ask("a", "Why?")
            return [choice.text, choice.comment, choice.sender_name, free.text, await job.ask("a", "More?", timeout=5)]

        job = answered(a="maybe")
        with self.fails("invalid-answer", "Yes"):
            await job.run(handler)
        job.answer("a", " yes\n", "gladly")
        with self.assertRaisesRegex(AssertionError, "FakeJob.answer"):
            await job.run(handler)
        job.answer("a", "Lost")
        self.assertEqual((await job.run(handler)).json(), ["Yes", "gladly", "bob", "Lost", None])
        self.assertEqual([each.text for each in job.asked], ["Pay?", "Why?", "More?"])

    @asynchronous
    async def test_tools_ask_together_and_quietly_in_any_order(self) -> None:
        fake, names = answered(a="x", b="x", c="x"), ["a", "b", "c"]

        async def tool(name: str) -> int:
            await fake.ask(name, "Pay?")
            return await fake.step(f"pay {name}", lambda: len(fake.asked))

        async def handler(job: unibus.IncomingJob) -> list[int]:
            names.reverse()
            return sorted(await asyncio.gather(*(job.step(name, functools.partial(tool, name)) for name in names)))

        with self.assertNoLogs("unibus"):
            self.assertEqual((await fake.run(handler)).json(), [3, 3, 3])

    @asynchronous
    async def test_answer_that_was_acted_on_is_never_contradicted(self) -> None:
        async def handler(job: unibus.IncomingJob) -> None:
            await job.ask("a", f"How much after {len(fake.steps)} steps?")
            await job.step("pay", lambda: None)
            await job.sleep("parcel", 60)

        fake = answered(a="480")
        fake.answer("a", "48")
        with self.fails("question-changed", "480"):
            await fake.run(handler)

    def test_threads_ask_together(self) -> None:
        def handler(job: sync.IncomingJob) -> list[str]:
            def tool(name: str) -> str:
                both.wait(TIMEOUT)
                return job.step(name, lambda: job.ask(name, "Which?").text)

            both = threading.Barrier(2)
            with ThreadPoolExecutor(2) as pool:
                return list(pool.map(tool, "ab"))

        self.assertEqual(answered(a="x", b="y").run_sync(handler).json(), ["x", "y"])

    @asynchronous
    async def test_mistakes_fail_the_job_although_they_are_caught(self) -> None:
        async def handler(job: unibus.IncomingJob) -> None:
            await asyncio.gather(*mistakes[job.text](job), return_exceptions=True)

        amounts = itertools.count()
        mistakes: dict[str, Any] = {
            "question-changed": lambda job: [job.ask("a", f"Pay {next(amounts)}?")],
            "invalid-question": lambda job: [job.ask("a", "Pay?", choices=["Yes", "yes"])],
        }
        for code in mistakes:
            with self.fails(code):
                await FakeJob(code).run(handler)
        with self.assertRaises(TypeError):
            await FakeJob("").ask("a", "Pay?", choices="Yes")


async def open_question(job: unibus.Job) -> unibus.JobQuestion:
    while not (question := await job.question()):
        assert (info := await job.info()).phase != "failed", info
        await asyncio.sleep(0.02)
    return question


class QuestionsTest(BusTest):
    @asynchronous
    async def test_people_see_and_answer_questions_side_by_side(self) -> None:
        names = ["a", "b"]

        async def handler(job: unibus.IncomingJob) -> object:
            async def tool(name: str) -> object:
                answer = await job.ask(name, "Pay?", choices=["Yes", "No"], allow=["bob"], timeout=3600)
                return await job.step(f"pay {name}", lambda: answer and [answer.text, answer.comment, answer.sender_name])

            await asyncio.gather(*map(tool, names))
            return [await job.ask("more", "More?", timeout=0)]

        queue, bobs = await self.shared_room(queue=True)
        async with queue.work("pay", handler):
            job = await bobs.submit("pay", key="17", rerun_expired=True)
            first = await open_question(job)
            self.assertEqual(
                (first.job, first.name, first.choices, first.allow, first.may_answer), (job.id, "a", ("Yes", "No"), ("bob",), True)
            )
            while len(listed := await queue.questions()) < 2:  # noqa: ASYNC110
                await asyncio.sleep(0.02)
            self.assertEqual([(each.name, each.may_answer) for each in listed], [("a", False), ("b", False)])
            with self.fails("invalid-answer"):
                await job.answer("maybe")
            names.reverse()
            self.assertTrue(await job.answer("yes", "gladly", first.id))
            self.assertEqual((await open_question(job)).name, "b")
            self.assertFalse(await job.answer("yes", question=first.id))
            while "pay a" not in (await job.info()).steps:  # noqa: ASYNC110
                await asyncio.sleep(0.02)
            self.assertEqual([await job.step_value("pay a"), await job.step_value("pay b")], [["Yes", "gladly", "bob"], None])
            second = await open_question(job)
            await (await queue.job(job.id)).ask_again(second.id)
            while (await open_question(job)).id == second.id:  # noqa: ASYNC110
                await asyncio.sleep(0.02)
            with self.fails("question-not-named", "Pay"):
                await job.answer("no")
            await job.answer("no", question=(await open_question(job)).id)
            self.assertEqual((await job.result()).json(), [None])

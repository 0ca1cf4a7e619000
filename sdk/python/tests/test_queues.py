import asyncio
import dataclasses
import functools
import gc
import pickle
import weakref
from datetime import datetime, timezone

import unibus
from tests.harness import SMALL, BusTest, asynchronous, eventually, run

HOUR = 3600


async def in_phase(job: unibus.Job, phase: unibus.JobPhase) -> unibus.JobInfo:
    while (info := await job.info()).phase != phase:  # noqa: ASYNC110 - a phase has no event
        await asyncio.sleep(0.01)
    return info


class QueueTest(BusTest):
    """Alice submits, and Bob works. Each test has a service of its own."""

    mine: unibus.Room
    theirs: unibus.Room

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.mine, cls.theirs = run(cls.shared_room(queue=True))

    @asynchronous
    async def test_job_keeps_its_options(self) -> None:
        at = datetime(2999, 1, 2, tzinfo=timezone.utc)
        job = await self.mine.submit("later", b"\xff", key="k", at=at, priority=-3, group="g", time_limit=2, backoff=3, headers={"A": "b"})
        again = await self.mine.submit("later", key="k")
        self.assertEqual((self.mine.info.queue, job.duplicate, again.duplicate, again.id), (True, False, True, job.id))
        found = await self.theirs.job(job.id[:10])
        info = await found.info()
        self.assertEqual(
            (found.id, info.state, info.phase, info.due_at, info.priority, info.group), (job.id, "waiting", "delayed", at, -3, "g")
        )
        self.assertEqual(await found.content(), unibus.JobContent(b"\xff", headers={"a": "b"}, lease=60, time_limit=2, backoff=3))
        self.assertIn(info, await self.mine.jobs("delayed"))
        self.assertEqual([each.delayed for each in (await self.mine.stats()).services if each.service == "later"], [1])
        self.assertEqual([await job.cancel(), await job.cancel()], [True, False])
        self.assertEqual([each.id for each in await self.mine.jobs("cancelled", limit=1)], [job.id])

    @asynchronous
    async def test_plain_job_is_freed_without_a_collection_of_cycles(self) -> None:
        parts: list[weakref.ref[object]] = []

        async def handler(job: unibus.IncomingJob) -> None:
            parts.extend(map(weakref.ref, [asyncio.current_task(), job._attempt.run, job._attempt.run.host]))

        gc.disable()
        self.addCleanup(gc.enable)
        async with self.theirs.work("plain", handler):
            await (await self.mine.submit("plain")).result()
        await eventually(lambda: [part() for part in parts] == [None, None, None])

    @asynchronous
    async def test_wrong_options_name_their_cause(self) -> None:
        with self.assertRaisesRegex(TypeError, "number of seconds"):
            await self.mine.submit("wrong", delay="10m")  # type: ignore[arg-type]
        with self.assertRaisesRegex(ValueError, "time zone"):
            await self.mine.submit("wrong", at=datetime(2999, 1, 2))
        with self.fails("invalid-params", "not both"):
            await self.mine.submit("wrong", at=datetime.now(timezone.utc), delay=1)
        with self.fails("invalid-params", "time zone"):
            await self.mine.schedule("wrong", "wrong", cron="* * * * *", zone="Berlin")
        with self.fails("invalid-params", "61"):
            await self.mine.schedule("wrong", "wrong", cron="61 * * * *")

    @asynchronous
    async def test_room_with_history_refuses_jobs_and_workers(self) -> None:
        room = await self.alice.create_room(history=SMALL)
        with self.fails("room-not-a-queue"):
            await room.submit("wrong")
        with self.fails("room-not-a-queue"):
            await room.work("wrong", lambda _: asyncio.sleep(0))

    @asynchronous
    async def test_handler_chooses_between_retry_and_failure(self) -> None:
        async def handler(job: unibus.IncomingJob) -> None:
            raise unibus.RetryAfterError("limited", "soon", 0.01) if job.attempt == 1 else unibus.PermanentError("bad", "never")

        async with self.theirs.work("fail", handler):
            job = await self.mine.submit("fail", backoff=HOUR)
            with self.fails("bad", "never"):
                await job.result()
            self.assertTrue(await job.retry())
            errors = (await in_phase(job, "failed")).errors
        self.assertEqual([(each.attempt, each.message) for each in errors], [(1, "soon"), (2, "never"), (3, "never")])
        self.assertTrue(await job.forget())
        with self.fails("job-not-found"):
            await job.info()

    @asynchronous
    async def test_steps_have_the_same_values_in_each_attempt(self) -> None:
        values = ["", "7", "\ud83d", b"", b"7", None, False, 1.0, 2**70, {"ü": [1]}]
        calls: list[object] = []
        runs: list[str] = []

        async def give(value: object) -> object:
            calls.append(value)
            return value

        async def handler(job: unibus.IncomingJob) -> str:
            got = [await job.step(ascii(value), functools.partial(give, value)) for value in values]
            runs.append(repr([*got, await job.step("tuple", lambda: (1, 2))]))
            if job.attempt == 1:
                raise unibus.CallError("again", "once more")
            return str(dataclasses.asdict(pickle.loads(pickle.dumps(job)))["headers"])

        async with self.theirs.work("steps", handler):
            job = await self.mine.submit("steps", backoff=0.001, headers={"traceparent": "t"})
            self.assertEqual((await job.result()).text, "{'traceparent': 't'}")
        self.assertEqual((calls, runs), (values, [repr([*values, [1, 2]])] * 2))

    @asynchronous
    async def test_sleep_frees_the_slot_and_passes_except_exception(self) -> None:
        caught: list[Exception] = []

        async def handler(job: unibus.IncomingJob) -> None:
            await job.progress("tired")
            try:
                await job.sleep("nap", float(job.text))
            except Exception as error:
                caught.append(error)

        async with self.theirs.work("sleep", handler, concurrency=1):
            long, short = [await self.mine.submit("sleep", str(seconds), attempts=1) for seconds in (HOUR, 0.3)]
            self.assertEqual((await short.result()).attempt, 1)
            while (info := await long.info()).phase == "running":  # noqa: ASYNC110
                await asyncio.sleep(0.05)
        self.assertEqual((info.phase, info.steps, info.progress, caught), ("delayed", ("nap",), "tired", []))

    @asynchronous
    async def test_group_waits_until_a_cancelled_handler_has_ended(self) -> None:
        seen: list[str | None] = []
        may_end = asyncio.Event()

        async def handler(job: unibus.IncomingJob) -> None:
            seen.append(job.text)
            if job.text == "hangs":
                try:
                    await asyncio.Event().wait()
                finally:
                    seen.append(job.cancellation)
                    await may_end.wait()

        async with self.theirs.work("group", handler):
            first, second = [await self.mine.submit("group", text, group="g") for text in ("hangs", "next")]
            await eventually(lambda: seen)
            await first.cancel()
            await eventually(lambda: "cancelled" in seen)
            await (await self.mine.submit("group", "other")).result()
            self.assertTrue((await first.info()).cancelling)
            may_end.set()
            await second.result()
            with self.fails("time-limit"):
                await (await self.mine.submit("group", "hangs", time_limit=2, attempts=1)).result()
        self.assertEqual(seen, ["hangs", "cancelled", "other", "next", "hangs", "time-limit"])

    @asynchronous
    async def test_64_handlers_are_in_steps_at_once(self) -> None:
        begun: set[str] = set()

        async def handler(job: unibus.IncomingJob) -> str:
            await job.step("begin", lambda: begun.add(job.id))
            await job.step("meet", lambda: eventually(lambda: len(begun) == 64))
            return job.text

        texts = [str(number) for number in range(64)]
        async with self.theirs.work("wide", handler, concurrency=64):
            jobs = await self.mine.submit_all(unibus.JobRequest("wide", text) for text in texts)
            self.assertEqual([(await job.result()).text for job in jobs], texts)

    @asynchronous
    async def test_schedule_makes_jobs_within_the_rate_limit(self) -> None:
        taken: asyncio.Queue[unibus.IncomingJob] = asyncio.Queue()
        schedule = await self.mine.schedule("often", "tick", "now", cron="* * * * * *", zone="Europe/Berlin")
        self.assertEqual(await self.theirs.schedules(), [schedule])
        async with self.theirs.work("tick", taken.put, rate_limit=(1, HOUR)):
            self.assertEqual((await taken.get()).text, "now")
            while not [job for job in await self.mine.jobs("waiting") if job.schedule == "often"]:  # noqa: ASYNC110 - a tick has no event
                await asyncio.sleep(0.05)
        self.assertEqual([await self.mine.unschedule("often"), await self.mine.unschedule("often"), taken.empty()], [True, False, True])

    @asynchronous
    async def test_close_hands_a_job_back_for_free(self) -> None:
        begun = asyncio.Event()

        async def handler(job: unibus.IncomingJob) -> None:
            begun.set()
            await asyncio.Event().wait()

        service = await self.theirs.work("close", handler)
        job = await self.mine.submit("close", lease=HOUR, attempts=1)
        await begun.wait()
        await service.aclose(grace=0)
        info = await in_phase(job, "waiting")
        self.assertEqual((info.attempts, info.errors), (0, ()))

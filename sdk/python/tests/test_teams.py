import asyncio
import uuid
from datetime import datetime, timedelta, timezone
from typing import Any
from unittest.mock import AsyncMock

import unibus
from tests.harness import BusTest, Test, asynchronous, eventually, run, users
from unibus import sync
from unibus.testing import FakeJob

HOUR = 3600


async def echo(job: unibus.IncomingJob) -> str:
    return job.text


async def ids(search: unibus.JobSearch) -> list[str]:
    return [job.id async for job in search]


class TeamTest(BusTest):
    """Alice owns the queue, and Bob is a member with the default rights. Each test has a service of its own."""

    mine: unibus.Room
    theirs: unibus.Room

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.mine, cls.theirs = run(cls.shared_room(queue=True))

    @asynchronous
    async def test_tenants_take_turns_within_their_limits(self) -> None:
        started: list[tuple[str | None, object]] = []
        release = asyncio.Event()

        async def send(job: unibus.IncomingJob) -> None:
            started.append((job.tenant, job.tags))
            await release.wait()

        jobs = await self.mine.submit_all(unibus.JobRequest("mail", tenant="acme", tags={"order": "4711"}) for _ in range(4))
        async with self.theirs.work("mail", send, tenant_concurrency=2, tenant_rate=(3, HOUR)):
            await eventually(lambda: len(started) == 2)
            await self.mine.submit("mail", tenant=7)
            await eventually(lambda: len(started) == 3)
            self.assertEqual(started, [("acme", {"order": "4711"})] * 2 + [("7", {})])
            release.set()
            await jobs[2].result()
            await (await self.mine.submit("mail", tenant="late")).result()
            self.assertEqual((await jobs[3].info()).phase, "waiting")

    @asynchronous
    async def test_debounce_runs_the_last_content_and_skip_finds_the_open_job(self) -> None:
        first, last = [await self.mine.submit("index", text, group="doc-1", debounce=HOUR, max_delay=2 * HOUR) for text in "ab"]
        skipped = await self.theirs.submit("index", "c", group="doc-1", if_busy="skip")
        self.assertEqual((skipped.id, skipped.duplicate, (await first.info()).replaced_by), (last.id, True, last.id))
        self.assertTrue(await skipped.run_now())
        async with self.theirs.work("index", echo):
            self.assertEqual([(await job.result()).text for job in (first, last)], ["b", "b"])

    @asynchronous
    async def test_children_inherit_labels_and_a_scheduled_job_knows_its_tick(self) -> None:
        seen: asyncio.Queue[tuple[unibus.IncomingJob, unibus.ChildJob]] = asyncio.Queue()

        async def parent(job: unibus.IncomingJob) -> None:
            child = await job.spawn("part", "nobody", tags={"part": 1})
            seen.put_nowait((job, child))
            await job.join([child])

        await self.mine.schedule("often", "report", cron="* * * * * *", tenant="acme", tags={"kind": "sales"}, if_busy="skip")
        async with self.theirs.work("report", parent):
            job, child = await seen.get()
            await self.theirs.unschedule("often")
        info, of_child = [await (await self.theirs.job(each.id)).info() for each in (job, child)]
        self.assertEqual((job.tick, info.tick), (info.submitted_at, info.submitted_at))
        self.assertEqual(info.child_counts, unibus.ChildCounts(open=1, total=1))
        self.assertEqual((of_child.tenant, of_child.tags, of_child.tick), ("acme", {"kind": "sales", "part": "1"}, None))

    @asynchronous
    async def test_members_share_keys_and_control_until_they_are_limited(self) -> None:
        mine, theirs = await self.shared_room(queue=True)
        job = await mine.submit("charge", key="order-1")
        same = await theirs.submit("charge", key="order-1")
        self.assertEqual([same.id, await theirs.pause("charge"), await theirs.pause("charge")], [job.id, True, False])
        await mine.upgrade()
        stats = await mine.stats()
        pause = stats.services[0].pause
        self.assertEqual((pause and pause.member_name, stats.upgrade_advice, stats.retention.warnings), ("bob", None, ()))
        self.assertEqual([await theirs.resume("charge"), await same.accept_new_path(), await same.cancel(force=True)], [True, False, True])
        self.assertEqual((await same.info()).cancelled_by_name, "bob")

        await mine.allow(self.bob.endpoint, "read,call")
        foreign = await theirs.job((await mine.submit("charge")).id)
        with self.assertRaises(unibus.UnibusError) as refused:
            await foreign.cancel()
        self.assertEqual((refused.exception.code, str(refused.exception).count("job-not-yours")), ("job-not-yours", 1), refused.exception)
        await mine.promote(self.bob.endpoint)
        self.assertEqual([member.role for member in await mine.members()], ["owner", "owner"])

    @asynchronous
    async def test_search_filters_and_goes_on_at_its_cursor(self) -> None:
        tenant, soon = uuid.uuid4(), datetime.now(timezone.utc) + timedelta(hours=1)
        jobs = await self.mine.submit_all(unibus.JobRequest("find", tenant=tenant, key=f"k{i}", tags={"odd": i % 2}) for i in range(120))
        await jobs[3].cancel()
        search = self.theirs.search_jobs
        found = await ids(search(tenant=tenant))
        self.assertEqual((found[0], sorted(found)), (jobs[3].id, sorted(job.id for job in jobs)))
        page = search(tenant=str(tenant), limit=7)
        self.assertEqual((await ids(page), await ids(search(tenant=tenant, after=page.cursor)), page.loss), (found[:7], found[7:], None))
        self.assertEqual(len(await ids(search(service="find", tags={"odd": "1"}, phases=["waiting", "done"], until=soon))), 59)
        self.assertEqual(await ids(search(key="k3", phases="cancelled", error="CANCEL")), [jobs[3].id])
        self.assertEqual(await ids(search(service="find", since=soon)), [])

    def test_blocking_room_has_the_same_options(self) -> None:
        with sync.connect(profile=users.profile("admin")) as bus:
            room = bus.room(self.mine.id)
            job = room.submit("block", tenant=7, tags={"order": 1}, delay=HOUR)
            self.assertEqual([room.pause("block"), job.run_now(), room.resume("block")], [True] * 3)
            with room.work("block", lambda job: [job.tenant, job.tags], tenant_concurrency=1, tenant_rate=(1, 1)):
                self.assertEqual(job.result().json(), ["7", {"order": "1"}])
            search = room.search_jobs(service="block", phases="done")
            self.assertEqual(([each.id for each in search], search.loss, bool(search.cursor)), ([job.id], None, True))

    @asynchronous
    async def test_mistakes_name_their_cause(self) -> None:
        refused: list[tuple[dict[str, Any], str]] = [
            ({"debounce": 5}, "group"),
            ({"debounce": 5, "group": "g", "key": "k"}, "key"),
            ({"debounce": 5, "group": "g", "delay": 1}, "no other delay"),
            ({"debounce": 5, "group": "g", "if_busy": "skip"}, "only one"),
            ({"max_delay": 5, "group": "g"}, "replaces or debounces"),
            ({"if_busy": "drop"}, "wait, skip, replace"),
            ({"tenant": ""}, "tenant"),
        ]
        for options, cause in refused:
            with self.subTest(options), self.fails("invalid-params", cause):
                await self.mine.submit("wrong", **options)
        mistyped: list[dict[str, Any]] = [{"tenant": 1.5}, {"tenant": True}, {"tags": ["urgent"]}, {"tags": {"order": None}}]
        for options in mistyped:
            with self.subTest(options), self.assertRaisesRegex(TypeError, "tenant|tag"):
                await self.mine.submit("wrong", **options)
        with self.assertRaisesRegex(TypeError, r"such as \(10, 60\)"):
            await self.mine.work("wrong", echo, tenant_rate=10)  # type: ignore[arg-type]
        with self.assertRaisesRegex(ValueError, "`since` must be a datetime with a time zone"):
            self.mine.search_jobs(since=datetime(2020, 1, 1))


class WithoutNodeTest(Test):
    @asynchronous
    async def test_search_tells_of_a_loss(self) -> None:
        search = unibus.JobSearch(AsyncMock(return_value={"jobs": [], "loss": "Jobs are lost."}), {}, None, None)
        with self.assertLogs("unibus", "WARNING") as logged:
            self.assertEqual((await ids(search), search.loss), ([], "Jobs are lost."))
        self.assertIn("Jobs are lost.", logged.output[0])

    def test_fake_job_has_labels_and_a_tick(self) -> None:
        fake = FakeJob("", tenant=7, tags={"order": 4711}, tick=datetime(2030, 1, 31, tzinfo=timezone.utc))
        self.assertEqual(fake.run_sync(lambda job: [job.tenant, job.tags, job.tick.day]).json(), ["7", {"order": "4711"}, 31])

    @asynchronous
    async def test_fake_job_refuses_a_child_that_debounces(self) -> None:
        with self.fails("invalid-child", "debounce"):
            await FakeJob("").run(lambda job: job.spawn_all("index", [unibus.JobRequest("index", group="doc", debounce=5)]))

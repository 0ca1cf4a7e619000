"""Tasks on a real node: one worker's life, and the submissions of a web server."""

import asyncio
import os
import signal
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from datetime import date
from unittest import mock

import unibus
from tests import shop_tasks
from tests.harness import HOME, BusTest, Test, asynchronous, needs_private_gateway, script, watched_launcher
from tests.task_harness import work

MARK = {"scheduled-by": "code"}
FRIDAY, SUNDAY = date(2026, 1, 2), date(2026, 1, 4)


def scrape(url: str) -> str:
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url) as response:
        return str(response.read().decode())


class WorkerTest(BusTest):
    @asynchronous
    async def test_each_failed_attempt_is_logged_once_with_its_verdict(self) -> None:
        await self.bob.create_room("failing.jobs", history=unibus.Retention(max_bytes=16 << 20), queue=True)
        app = unibus.App("failing.jobs", timeout="2m")
        self.addCleanup(app.close)

        @app.task(attempts=2, backoff="10ms", time_limit="1s")
        async def fail(how: str) -> None:
            if how == "slow":
                await asyncio.Event().wait()
            raise {"permanent": unibus.PermanentError("gone"), "later": unibus.RetryAfterError(0.01)}.get(how, OSError("down"))

        with self.assertLogs("unibus", "WARNING") as logs:
            worker = asyncio.create_task(app.arun())
            try:
                jobs = await fail.asubmit_all([{"how": how} for how in ("permanent", "later", "plain", "slow")])
                await asyncio.gather(*(job.result() for job in jobs), return_exceptions=True)
                self.assertTrue(await (await app.ajob(jobs[0].id)).forget())
                with self.fails("job-not-found"):
                    await app.ajob(jobs[0].id)
            finally:
                worker.cancel()
                await asyncio.wait([worker])
        verdicts = [[line.partition("has failed, and ")[2].partition(":")[0] for line in logs.output if job.id in line] for job in jobs]
        self.assertEqual(verdicts, [["gives up"], *[["will be tried again", "gives up"]] * 3], logs.output)

    @asynchronous
    async def test_one_command_runs_schedules_limits_and_drains_all_tasks(self) -> None:
        queue = await self.alice.create_room("shop.jobs", history=unibus.Retention(max_bytes=16 << 20), queue=True)
        await queue.invite(self.bob.endpoint)
        await queue.schedule("meet", "meet", cron="@yearly", tags=MARK)
        await queue.schedule("gone", "gone", cron="@yearly", tags=MARK)
        await queue.schedule("by hand", "meet", cron="@yearly")
        self.addCleanup(shop_tasks.app.close)
        async with work("tests.shop_tasks", f"--concurrency={shop_tasks.THREADS}", "--metrics=127.0.0.1:0") as worker:
            plan = await shop_tasks.plan.asubmit([FRIDAY, SUNDAY])
            self.assertEqual(await plan.result(), [5, 7])
            await worker.says("a task keeps its slot while it waits for weekday()")
            noted = await shop_tasks.weekday.options(key="from a task").asubmit(SUNDAY)
            self.assertEqual((noted.duplicate, await noted.result()), (True, (FRIDAY, 5)))

            await worker.says("run `unibus job unschedule shop.jobs gone`")
            await worker.says("removed the schedule 'meet'")
            schedules = {each.name: each for each in await queue.schedules()}
            self.assertEqual(set(schedules), {"by hand", "gone", "report", "taken"})
            self.assertEqual((schedules["report"].zone, schedules["report"].tags), ("Europe/Berlin", MARK))

            meetings = [job for task in (shop_tasks.meet, shop_tasks.meet_too) for job in await task.asubmit_all([{}] * shop_tasks.THREADS)]
            self.assertEqual({await job.result() for job in meetings}, {shop_tasks.THREADS})

            self.assertEqual(await (await shop_tasks.flaky.asubmit()).result(), 7)
            for task, attempts in (shop_tasks.broken, 3), (shop_tasks.broken.options(attempts=1), 1):
                job = await task.asubmit()
                with self.fails("failed", "KeyError\n  at broken (tests/shop_tasks.py:"):
                    await job.result()
                self.assertEqual((await job.info()).attempts, attempts)
            await worker.says("\nKeyError: 'secret'")
            self.assertRegex(worker.log, r"service broken, attempt 1\) has failed, .*\nTraceback .*\n  File .*shop_tasks.py.* in broken")
            self.assertIn('service="broken"', await asyncio.to_thread(scrape, await worker.says("serving metrics at ")))

            slow = await shop_tasks.slow.asubmit(str(HOME / "may-finish"))
            await worker.says("started")
            worker.process.terminate()
            await worker.says("stopping")
            (HOME / "may-finish").touch()
            self.assertEqual(await worker.process.wait(), 0)
            self.assertEqual((await slow.result(), (await slow.info()).attempts), ("finished", 1))


class SubmitterTest(BusTest):
    @needs_private_gateway
    def test_one_gateway_serves_all_threads_and_loops_and_its_time_outs_say_what_is_stored(self) -> None:
        launcher, gateway = watched_launcher()
        app = unibus.App("submitter.jobs", executable=launcher, timeout="2m")
        self.addCleanup(app.close)

        @app.task
        def note(number: int) -> None: ...

        with self.fails("room-not-found", "unibus room create submitter.jobs --queue"):
            note.submit(0)
        first = gateway()
        with mock.patch.dict(os.environ, UNIBUS_DEV="1"), ThreadPoolExecutor(8) as pool:
            ids = set(pool.map(lambda n: (note.submit(n) if n % 2 else asyncio.run(note.asubmit(n))).id, range(8)))
        queue = app.queue()
        self.assertEqual((len(ids), gateway(), queue.info.history and queue.info.history.max_bytes), (8, first, 256 << 20))

        os.killpg(first, signal.SIGSTOP)
        try:
            with self.assertRaises(unibus.UnibusError) as frozen:
                queue.submit("note", timeout=0.05)
        finally:
            with self.assertLogs("unibus") as logs:
                os.killpg(first, signal.SIGKILL)
                while not logs.output:
                    time.sleep(0.001)
        with self.assertRaises(unibus.UnibusError) as restarting:
            note.options(timeout=0.01).submit(9)
        failures = [(each.exception.code, each.exception.may_be_stored) for each in (frozen, restarting)]
        self.assertEqual(failures, [("outcome-unknown", True), ("not-sent", False)])
        ids.add(note.submit(10).id)
        self.assertEqual({job.id for job in queue.jobs()}, ids)
        queue.delete()


class FirstUseTest(Test):
    @needs_private_gateway
    def test_time_out_covers_the_first_connection(self) -> None:
        app = unibus.App("shop.jobs", profile="none", executable=script("exec cat >/dev/null"), timeout=0.05)
        self.addCleanup(app.close)
        task = app.task(name="note")(lambda: None)
        for submit in task.submit, lambda: task.submit_all([{}]):
            with self.assertRaisesRegex(unibus.UnibusError, r"0.05 s, while it connected.*\[not-sent]") as caught:
                submit()
            self.assertFalse(caught.exception.may_be_stored)

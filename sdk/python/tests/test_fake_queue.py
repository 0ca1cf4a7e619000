import asyncio
import threading
from datetime import date, timedelta
from unittest import mock

import unibus
from tests.harness import Test, asynchronous
from unibus import sync
from unibus.tasks._late import LateJobs
from unibus.testing import FakeJob, FakeQueue


class FakeQueueTest(Test):
    def setUp(self) -> None:
        self.app = unibus.App("shop.jobs", profile="none", executable="/absent")
        self.queue = FakeQueue(self.app)
        self.effects: list[object] = []

    def test_jobs_run_only_when_told_and_on_this_thread(self) -> None:
        @self.app.task(tenant="customer", tags=["to"])
        def email(customer: int, to: str) -> None:
            self.effects.append((to, threading.get_ident()))

        with self.queue:
            email.options(delay="1h").submit(7, "late")
            email.submit_all([{"customer": 7, "to": "plain"}, email.options(priority=1).request(8, "urgent")])
            late = self.queue.submitted[0]
            self.assertEqual((late.task, late.args, late.tenant, late.delay), ("email", {"customer": 7, "to": "late"}, "7", 3600))
            self.assertEqual([job.id for job in self.app.queue().search_jobs(tags={"to": "late"})], [late.id])
            self.assertEqual(self.effects, [])
            self.queue.drain()
            self.assertEqual(self.effects, [(to, threading.get_ident()) for to in ("urgent", "plain", "late")])
            self.assertEqual(email.job(late.id).info().phase, "done")
        with self.fails("gateway-missing"):
            email.submit(7, "real")
        self.app.close()

    @asynchronous
    async def test_a_job_is_found_by_its_id_alone(self) -> None:
        @self.app.task
        async def day() -> date:
            return date(2026, 1, 2)

        found = await self.app.ajob((await day.asubmit()).id)
        self.assertEqual(((await found.info()).service, await found.result()), ("day", date(2026, 1, 2)))
        foreign = await (await self.app.aqueue()).submit("foreign", "")
        self.assertEqual((await (await self.app.ajob(foreign.id)).info()).service, "foreign")
        with self.fails("job-not-found"):
            await self.app.ajob("0" * 32)

    def test_forgetting_a_failed_job_frees_its_key(self) -> None:
        divide = self.app.task(name="divide", key="by")(lambda by: 1 / by)
        job = self.app.job(divide.submit(0).id)
        self.assertFalse(job.forget())
        self.queue.drain(check=False)
        self.assertEqual((job.forget(), divide.submit(0).duplicate), (True, False))

    def test_a_fake_job_serves_a_direct_call_that_sleeps(self) -> None:
        @self.app.task(bind=True)
        def nap(job: sync.IncomingJob) -> None:
            job.sleep("text", "10s")
            job.sleep("delta", timedelta(minutes=1))

        fake = FakeJob()
        fake.run_sync(lambda job: nap(job))
        self.assertEqual(fake.sleeps, {"text": 10, "delta": 60})

    @asynchronous
    async def test_the_log_names_the_jobs_that_an_outage_holds_up(self) -> None:
        late, submit = LateJobs(), mock.AsyncMock(side_effect=unibus.UnibusError("not-sent", "submit again"))
        with self.assertLogs("unibus") as logs, mock.patch("unibus.tasks._late._EXIT_SECONDS", 0):
            for task in "email", "index", "email":
                await late.submit(unibus.JobRequest(task), submit, blocks=False)
            late.wait()
        submit.side_effect = None
        late.wait()
        self.assertRegex(logs.output[0], r"until the queue takes them \(not-sent\)$")
        self.assertRegex(logs.output[1], r": 2 jobs of email\(\), 1 job of index\(\)$")

    def test_what_a_queue_refuses_beside_a_debounce_is_refused(self) -> None:
        @self.app.task(group="doc", debounce="5s")
        def index(doc: int) -> None:
            pass

        skipping = index.options(debounce=None, if_busy="skip")
        for refused in index.options(key="a"), skipping.options(key="a"), index.options(delay="1m"):
            with self.fails("invalid-params"):
                refused.submit(1)
        self.assertEqual(self.queue.submitted, [])

    def test_a_job_replaces_only_one_that_replaces_too_and_has_no_signal(self) -> None:
        @self.app.task(group="doc")
        def index(doc: int) -> None:
            pass

        replacing = index.options(if_busy="replace")
        plain, signalled = index.submit(1), replacing.submit(1)
        signalled.signal("go", "now")
        replacing.submit(1)
        last = replacing.submit(1)
        self.assertEqual([job.id for job in self.queue.submitted], [plain.id, signalled.id, last.id])

    def test_keys_groups_and_debounce_hold(self) -> None:
        def save(doc: int, text: str = "") -> str:
            return text

        once, index = self.app.task(name="once", key="doc")(save), self.app.task(name="index", debounce="5s", group="doc")(save)
        unique = self.app.task(name="unique", if_busy="skip")(save)
        self.assertEqual([once.submit(1, text).duplicate for text in "ab"], [False, True])
        first = index.submit(1, "a")
        for doc, text in (2, "b"), (1, "c"):
            index.submit(doc, text)
        self.assertEqual([unique.submit(doc).duplicate for doc in (1, 2, 1)], [False, False, True])
        self.assertEqual(first.result(), "c")
        self.assertEqual([(job.task, job.result) for job in self.queue.submitted[:3]], [("once", "a"), ("index", "b"), ("index", "c")])
        self.assertEqual([task.submit(1).duplicate for task in (once, index, unique)], [True, False, False])

    def test_retry_policy_holds_and_the_final_error_is_raised(self) -> None:
        def fail(job: sync.IncomingJob, permanent: bool = False) -> None:
            self.effects.append((job.attempt, job.is_last_attempt))
            raise unibus.PermanentError("no") if permanent else ConnectionError("down")

        counted, timed = self.app.task(bind=True, attempts=2)(fail), self.app.task(bind=True, name="timed", retry_for="1m")(fail)
        counted.submit()
        with self.assertRaisesRegex(ConnectionError, "down"):
            self.queue.drain()
        self.assertEqual(self.effects, [(1, False), (2, True)])
        timed.submit()
        timed.options(attempts=3).submit()
        with self.fails("no"):
            timed.submit(permanent=True).result()
        self.assertEqual([(job.phase, job.attempts) for job in self.queue.submitted], [("failed", count) for count in (2, 7, 3, 1)])

    def test_stored_step_begins_the_time_of_the_retries_anew(self) -> None:
        @self.app.task(bind=True, retry_for="1m")
        def advance(job: unibus.sync.IncomingJob) -> None:
            job.step(f"step {job.attempt}", lambda: None, independent=True)
            if job.attempt < 4:
                raise unibus.RetryAfterError(40)

        advance.submit().result()
        self.assertEqual([(job.phase, job.attempts) for job in self.queue.submitted], [("done", 4)])

    def test_children_are_retried_and_give_typed_results(self) -> None:
        @self.app.task(bind=True)
        async def square(job: unibus.IncomingJob, number: int) -> tuple[int, str | None]:
            if number < 0:
                raise unibus.PermanentError("negative")
            if job.attempt == 1:
                raise ConnectionError
            return number * number, job.tenant

        @self.app.task(bind=True)
        def plain(job: sync.IncomingJob) -> None:
            first = square.spawn(job, 2).result()
            good, bad = square.options(step="rest").spawn_all(job, [{"number": 3}, square.request(-1)]).results(return_exceptions=True)
            self.effects += [first, good, isinstance(bad, unibus.CallError) and bad.code]

        @self.app.task(bind=True)
        async def forgetful(job: unibus.IncomingJob) -> None:
            await square.spawn(job, -1)
            self.effects.append("returned")

        plain.options(tenant=7).submit().result()
        self.assertEqual(self.effects, [(4, "7"), (9, "7"), "negative"])
        self.assertEqual([job.attempts for job in self.queue.spawned], [2, 2, 1])
        with self.fails("negative", "the handler has returned"):
            forgetful.submit().result()
        self.assertEqual(self.effects.count("returned"), 1)

    def test_saga_waits_for_the_test_and_undoes_after_a_cancel_or_its_last_attempt(self) -> None:
        @self.app.task(bind=True, attempts=2)
        def order(job: sync.IncomingJob, id: int) -> str:
            job.step("reserve", lambda: self.effects.append(f"reserve {id}"), undo=lambda: self.effects.append(f"release {id}"))
            job.sleep("cool off", 3600)
            answer = job.ask("approve", "Ship it?", choices=["yes", "crash"], timeout=86400)
            if answer and answer.text == "crash":
                raise ConnectionError
            return answer.text if answer else "late"

        approved, cancelled, crashing, late = (order.submit(id) for id in range(4))
        self.queue.drain()
        self.assertEqual([question.text for question in self.app.queue().questions()], ["Ship it?"] * 4)
        with self.fails("deadline"):
            late.result()
        with self.fails("invalid-answer"):
            approved.answer("maybe")
        approved.answer("yes")
        self.assertTrue(self.app.queue().job(cancelled.id).cancel())
        crashing.answer("crash")
        self.queue.drain(check=False, timeouts=True)
        self.assertEqual(self.effects, [*(f"reserve {id}" for id in range(4)), "release 1", "release 2"])
        outcomes = [(job.phase, job.result, job.attempts) for job in self.queue.submitted]
        self.assertEqual(outcomes, [("done", "yes", 1), ("cancelled", None, 1), ("failed", None, 2), ("done", "late", 1)])

    @asynchronous
    async def test_async_tasks_run_on_the_loop_of_an_async_test(self) -> None:
        @self.app.task
        async def loop_of() -> int:
            return id(asyncio.get_running_loop())

        @self.app.task(bind=True)
        async def parent(job: unibus.IncomingJob) -> list[int]:
            await job.wait_for_signal("go")
            return await (await loop_of.spawn_all(job, [{}, {}])).results()

        job = await parent.asubmit()
        await self.queue.adrain()
        self.assertEqual((await job.info()).phase, "delayed")
        await job.signal("go")
        self.assertEqual(await job.result(), [id(asyncio.get_running_loop())] * 2)

    def test_endless_chain_ends_the_drain(self) -> None:
        @self.app.task
        def poll() -> None:
            self.app.tasks["poll"].options(delay=60).submit()

        poll.submit()
        with self.assertRaisesRegex(AssertionError, "the drain does not end"):
            self.queue.drain()

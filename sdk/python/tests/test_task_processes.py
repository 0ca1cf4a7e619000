"""Tasks in processes that fork, exit, lose their gateway, or are started wrongly."""

import asyncio
import os
import signal
import tempfile
import time
from pathlib import Path

import unibus
from tests import ROOT
from tests.harness import HOME, BusTest, asynchronous, needs_private_gateway, next_line, program, users, watched_launcher
from tests.task_harness import work
from tests.test_tasks import scrape

FORKING = """
import asyncio, os, sys, unibus, warnings
warnings.simplefilter("ignore", DeprecationWarning)
note = unibus.App(sys.argv[1], timeout=100).task(name="note")(lambda who: None)
note.submit("parent")
if os.fork() == 0:
    note.submit("child")
    asyncio.run(note.asubmit("async child"))
    sys.exit()
assert os.wait()[1] == 0
note.submit("parent again")
print("done", flush=True)
"""


class ProcessTest(BusTest):
    @asynchronous
    async def test_example_of_the_readme_runs_under_dev(self) -> None:
        source = (ROOT / "examples/tasks.py").read_text().replace("shop.jobs", "readme.jobs")
        (HOME / "tasks.py").write_text(source)
        async with work("tasks.py", directory=HOME, UNIBUS_DEV="1") as worker, program("tasks.py", UNIBUS_DEV="1") as submitter:
            self.assertEqual(await next_line(submitter), "sent to a@example.com")
            for _ in range(2):  # from the terminal, and from the command that has started it
                worker.process.send_signal(signal.SIGINT)
            self.assertEqual(await worker.process.wait(), 0)
        await (await self.bob.room("readme.jobs")).delete()

    @asynchronous
    async def test_forked_process_connects_anew_and_each_exits_promptly(self) -> None:
        queue, _ = await self.shared_room(queue=True)
        async with program("-c", FORKING, queue.id) as process:
            self.assertEqual(await next_line(process), "done")
            began = time.monotonic()
            self.assertEqual(await process.wait(), 0)
            self.assertLess(time.monotonic() - began, 5)
        self.assertEqual(len(await queue.jobs()), 4)

    @needs_private_gateway
    @asynchronous
    async def test_worker_with_many_tasks_survives_its_gateway_and_drains_when_it_is_cancelled(self) -> None:
        queue, _ = await self.shared_room(queue=True)
        launcher, gateway = watched_launcher()
        app, started, may_end = unibus.App(queue.id, executable=launcher), asyncio.Event(), asyncio.Event()
        tasks = [app.task(name=f"task{number}")(lambda: "ran") for number in range(50)]

        @app.task
        async def relay() -> str:
            started.set()
            await may_end.wait()
            return (await tasks[0].asubmit()).id

        with self.assertLogs("unibus", "INFO") as logs:
            worker = asyncio.create_task(app.arun(metrics="127.0.0.1:0"))
            self.assertEqual((await (await queue.submit("task49")).result()).json(), "ran")
            os.killpg(gateway(), signal.SIGKILL)
            job = await queue.submit("relay")
            await started.wait()
            second = gateway()
            worker.cancel()
            while "stopping" not in logs.output[-1]:  # noqa: ASYNC110
                await asyncio.sleep(0.01)
            may_end.set()
            await asyncio.wait([worker])
        self.assertEqual((await (await queue.job((await job.result()).json())).info()).service, "task0")
        self.assertEqual(gateway(), second)  # the task has submitted through its worker's

    @needs_private_gateway
    @asynchronous
    async def test_metrics_come_back_with_another_gateway(self) -> None:
        queue, _ = await self.shared_room(queue=True)
        launcher, gateway = watched_launcher()
        async with unibus.connect(executable=launcher, restart_gateway=True) as bus:
            room = await bus.room(queue.id)
            async with room.serve_metrics("127.0.0.1:0") as metrics:
                with self.assertLogs("unibus"):
                    first = metrics.address
                    os.killpg(gateway(), signal.SIGKILL)
                    while metrics.address == first:  # noqa: ASYNC110
                        await asyncio.sleep(0.01)
                self.assertIn("unibus_queue_", await asyncio.to_thread(scrape, f"http://{metrics.address}/metrics"))
        with users.connect_sync("bob") as blocking, blocking.room(queue.id).serve_metrics("127.0.0.1:0") as served:
            self.assertIn("unibus_queue_", scrape(f"http://{served.address}/metrics"))

    @asynchronous
    async def test_schedule_of_another_member_does_not_stop_a_worker(self) -> None:
        queue, _ = await self.shared_room(queue=True)
        await queue.schedule("taken", "other", cron="@yearly")
        await queue.allow(self.bob.endpoint, "read,serve:taken,call:taken")
        async with work("tests.shop_tasks:app", "--only=taken", QUEUE=queue.id) as worker:
            await worker.says("the schedule of the task 'taken' stays as it is")
            self.assertEqual(await worker.says("16 jobs at a time: "), "taken")

    @asynchronous
    async def test_mistakes_of_the_command_line_are_explained(self) -> None:
        directory = Path(tempfile.mkdtemp(dir=HOME))
        (directory / "empty.py").touch()
        (directory / "idle.py").write_text("import unibus\napp = unibus.App('absent.jobs')\n")
        (directory / "lost.py").write_text("from idle import app\ntask = app.task(name='a')(lambda: None)\ndel app\n")
        for arguments, status, advice in [
            (["shop.tasks"], 2, "there is no module shop.tasks"),
            (["absent.py"], 2, "there is no file absent.py"),
            (["empty"], 2, "empty has no unibus.App"),
            (["idle.py"], 2, "there is no task of absent.jobs to run"),
            (["lost", "--only", "b"], 2, "no task 'b': it has a"),
            (["lost", "--concurrency", "0"], 2, "from 1 on"),
            (["lost", "--drain", "soon"], 2, "1h30m"),
            (["lost"], 1, "unibus room create absent.jobs --queue"),
        ]:
            async with work(*arguments, directory=directory) as worker:
                await worker.says(advice)
                self.assertEqual(await worker.process.wait(), status, arguments)
                self.assertNotIn("Traceback", worker.log)

"""Runs examples/documents.py through crashes. It restarts the node, so it needs a process apart from the other tests."""

import asyncio
import contextlib
import json
import os
import signal
import urllib.request
from collections.abc import Callable

import unibus
from tests import ROOT
from tests.harness import LAUNCHER, TIMEOUT, Test, next_line, program, run, script
from unibus.testing import TestBus

DOCUMENTS = 30
WORKERS = "bob", "carol"
NOTING_LAUNCHER = script(f'echo $$ >"$0.$PPID"; exec "{LAUNCHER}" "$@"')
"""Writes the process id of each gateway to a file that is named after its program's."""


def text(document: int) -> str:
    return "".join(f"word-{document}-{section} " for section in range(20))


def browse(url: str) -> str:
    """Returns what the page shows at the end of its events."""
    shown = ""
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=2 * TIMEOUT) as events:
        for line in filter(bytes.strip, events):
            if part := json.loads(line.removeprefix(b"data: ")):
                shown = ("" if part["restarted"] else shown) + part["text"]
    return shown


async def approve(job: unibus.Job) -> str:
    """Waits for the question of a job, answers it, and returns its text."""
    while not (question := await job.question()):  # noqa: ASYNC110
        await asyncio.sleep(0.5)
    await job.answer("yes", question=question.id)
    return question.text


def kill_with_gateway(worker: asyncio.subprocess.Process) -> None:
    """Leaves nobody who could hand the worker's jobs back."""
    gateway = int(NOTING_LAUNCHER.with_suffix(f".{worker.pid}").read_text())
    worker.send_signal(signal.SIGSTOP)
    os.kill(gateway, signal.SIGKILL)
    worker.kill()


class DocumentsTest(Test):
    def test_each_document_gets_its_children_once_and_a_number_of_its_own(self) -> None:
        with TestBus() as self.bus:
            run(self.process(), 3 * TIMEOUT)

    async def process(self) -> None:
        async with contextlib.AsyncExitStack() as self.programs:
            await self.create_queue()
            *workers, web = await asyncio.gather(*map(self.start_worker, WORKERS), self.start("alice", "documents_web.py", "0"))
            url = await next_line(web)
            jobs = await self.queue.submit_all(unibus.JobRequest("document", text(n), lease=10) for n in range(DOCUMENTS))
            await self.until("section", lambda stats: stats.done_total > 0)
            await self.kill_and_replace(workers[0], "bob", restart_node=True)
            approvals = asyncio.gather(*map(approve, jobs[1:]))
            await self.until("document", lambda stats: stats.done_total > 0)
            await self.kill_and_replace(workers[1], "carol")
            await approvals
            self.assertIn(text(0).strip(), await approve(jobs[0]))
            await self.check([(await job.result()).json() for job in jobs])
            await self.check_browser(url)

    async def check(self, results: list[dict[str, object]]) -> None:
        self.assertEqual([(each["summary"], each["approver"]) for each in results], [(text(n), "alice") for n in range(DOCUMENTS)])
        self.assertEqual(len({each["number"] for each in results}), DOCUMENTS)
        totals = {each.service: (each.done_total, each.failed_total, each.cancelled_total) for each in (await self.queue.stats()).services}
        self.assertEqual(totals, {"document": (DOCUMENTS, 0, 0), "section": (600, 0, 0)})
        self.assertEqual(await self.queue.jobs(), [])
        self.assertTrue(any(job.attempts > 1 for job in await self.queue.jobs("done", limit=1000)), "no kill has hit a running job")

    async def check_browser(self, url: str) -> None:
        job = await self.queue.submit("document", text(0))
        shown, _ = await asyncio.gather(asyncio.to_thread(browse, f"{url}/{job.id}/events"), approve(job))
        self.assertEqual(shown, text(0))

    async def create_queue(self) -> None:
        alice = await self.programs.enter_async_context(self.bus.connect("alice"))
        self.queue = await alice.create_room(queue=True, name="alice")
        for name in WORKERS:
            async with self.bus.connect(name) as worker:
                await self.queue.invite(worker.endpoint, name=name)

    async def start(self, user: str, example: str, *arguments: str) -> asyncio.subprocess.Process:
        path = f"{NOTING_LAUNCHER.parent}{os.pathsep}{os.environ['PATH']}"
        command = program(ROOT / "examples" / example, self.queue.id, *arguments, UNIBUS_PROFILE=self.bus.profile(user), PATH=path)
        return await self.programs.enter_async_context(command)

    async def start_worker(self, user: str) -> asyncio.subprocess.Process:
        worker = await self.start(user, "documents.py")
        self.assertEqual(await next_line(worker), "ready")
        return worker

    async def kill_and_replace(self, worker: asyncio.subprocess.Process, user: str, *, restart_node: bool = False) -> None:
        kill_with_gateway(worker)
        if restart_node:
            await self.bus.restart()
        await self.start(user, "documents.py")

    async def until(self, service: str, holds: Callable[[unibus.ServiceStats], bool]) -> None:
        while not any(each.service == service and holds(each) for each in (await self.queue.stats()).services):  # noqa: ASYNC110
            await asyncio.sleep(0.05)

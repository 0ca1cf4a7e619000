import asyncio
import contextlib
import os
import signal
import sys
import tempfile
from pathlib import Path
from unittest import mock

import unibus
from tests.harness import (
    HOME,
    SMALL,
    BusTest,
    asynchronous,
    eventually,
    needs_private_gateway,
    next_line,
    program,
    script,
    watched_launcher,
)
from tests.test_guides import Guide

REPLICA = """
import os, sys, unibus.sync

room, secret, state = sys.argv[1:]
for name in "UNIBUS_PROFILE", "XDG_CONFIG_HOME":
    del os.environ[name]
os.environ.update(UNIBUS_PROFILE_SECRET=secret, HOME="/dev/null", XDG_STATE_HOME=state)

def hold(job):
    print(job.text, flush=True)
    return input()

with unibus.sync.connect() as bus:
    bus.room(room).work("hold", hold, concurrency=1)
    bus.run()
"""


def profile() -> str:
    return Path(os.environ["UNIBUS_PROFILE"]).read_text()


class ContainerTest(BusTest):
    @asynchronous
    async def test_replicas_share_one_variable_and_need_no_home(self) -> None:
        queue, _ = await self.shared_room(queue=True)
        jobs = [await queue.submit("hold", text) for text in "ab"]
        async with contextlib.AsyncExitStack() as stack:
            places = [tempfile.mkdtemp(dir=HOME) for _ in jobs]
            replicas = [await stack.enter_async_context(program("-c", REPLICA, queue.id, profile(), each)) for each in places]
            taken = [await next_line(each) for each in replicas]
            for replica, text in zip(replicas, taken, strict=True):
                assert replica.stdin
                replica.stdin.write(f"{text.upper()}\n".encode())
            self.assertEqual([(await job.result()).text for job in jobs], ["A", "B"])


class RestartTest(BusTest):
    @needs_private_gateway
    @asynchronous
    async def test_next_gateway_takes_over_with_a_profile_from_a_pipe(self) -> None:
        launcher, pid = watched_launcher()
        reading, writing = os.pipe()
        self.addCleanup(os.close, reading)
        os.write(writing, profile().encode())
        os.close(writing)
        begun: asyncio.Queue[str] = asyncio.Queue()
        may_end = asyncio.Event()

        async def stubborn(call: unibus.IncomingCall) -> str:
            text = await call.text()
            begun.put_nowait(text)
            while not may_end.is_set():
                with contextlib.suppress(asyncio.CancelledError):
                    await may_end.wait()
            return text

        self.addCleanup(may_end.set)
        async with unibus.connect(f"/dev/fd/{reading}", executable=launcher, restart_gateway=True) as bus:
            running = asyncio.ensure_future(bus.run())
            room = await bus.create_room()
            await room.serve("echo", stubborn)
            dropped = await room.serve("dropped", stubborn)
            messages = await room.subscribe()
            queue = await bus.create_room(queue=True, history=SMALL)
            result = asyncio.ensure_future((await queue.submit("late", "done")).result())
            old = asyncio.ensure_future(room.request("echo", "old"))
            await begun.get()
            with self.assertLogs("unibus"), self.fails("outcome-unknown"):
                os.kill(pid(), signal.SIGKILL)
                await old
            await dropped.aclose()
            new = asyncio.ensure_future(room.request("echo", "new", wait=True))
            self.assertEqual(await begun.get(), "new")
            may_end.set()
            self.assertEqual((await new).text, "new")
            await room.serve("dropped", stubborn)  # which a second offer would refuse
            with self.fails("gateway-lost"):
                await anext(messages)
            await queue.work("late", unibus.in_thread(lambda job: job.text))
            self.assertEqual((await result).text, "done")
            self.assertFalse(running.done())
        await running

    @needs_private_gateway
    @asynchronous
    async def test_web_server_of_the_guide_outlasts_a_failed_restart(self) -> None:
        queue, _ = await self.shared_room(queue=True)
        launcher = script('echo $$ >"$0.pid"; rm "$0.broken" 2>/dev/null && exit 78; exec unibus "$@"')
        fastapi = mock.Mock()
        fastapi.FastAPI().post.return_value = lambda route: route
        guide = Guide("web-servers.md")
        code = guide.example("lifespan").replace("team.jobs", queue.id).replace("connect(", f"connect(executable={str(launcher)!r}, ")
        with mock.patch.dict(sys.modules, fastapi=fastapi):
            exec(code, server := guide.variables)
        async with queue.work("report", unibus.in_thread(lambda job: job.text)), server["lifespan"](server["app"]):
            launcher.with_suffix(".broken").touch()
            with self.assertLogs("unibus") as logs:
                os.kill(int(launcher.with_suffix(".pid").read_text()), signal.SIGKILL)
                await eventually(lambda: str(logs.output).count("starting another gateway") == 2)
                self.assertEqual(await server["report"](12), {"week": 12})
            self.assertEqual(str(logs.output).count("connected again"), 1)


class WaitTest(BusTest):
    @asynchronous
    async def test_more_waits_than_the_gateway_gets_hold_up_nothing(self) -> None:
        queue = await self.alice.create_room(queue=True)
        never, soon = await queue.submit("never"), await queue.submit("soon", "done")
        waits = asyncio.gather(*(never.result() for _ in range(10_300)), return_exceptions=True)
        await asyncio.sleep(0)  # lets the tasks begin
        with self.fails("deadline"):
            await never.result(timeout=0.05)
        async with queue.work("soon", unibus.in_thread(lambda job: job.text)):
            self.assertEqual((await soon.result()).text, "done")
        await never.cancel()
        self.assertEqual({getattr(error, "code", error) for error in await waits}, {"cancelled"})

    @asynchronous
    async def test_handlers_that_wait_in_all_slots_are_told(self) -> None:
        queue = await self.alice.create_room(queue=True)

        async def split(job: unibus.IncomingJob) -> None:
            await asyncio.gather((await queue.submit("split")).result())

        await queue.submit("split")
        with self.assertLogs("unibus") as logs:
            service = await queue.work("split", split, concurrency=2)
            await eventually(lambda: "all 2 slots of the service 'split'" in str(logs.output))
        await service.aclose(0)

"""Tests a gateway that does not start, or that dies."""

import asyncio
import os
import signal
import time

import unibus
from tests.harness import (
    HOME,
    BusTest,
    Test,
    asynchronous,
    needs_private_gateway,
    program,
    script,
    watched_launcher,
)
from tests.test_calls import Endless

ENDS_WHILE_CONNECTING = """
import asyncio, sys, unibus
from concurrent.futures import ThreadPoolExecutor

async def main(turns):
    connecting = asyncio.ensure_future(unibus.connect(executable=sys.argv[1]))
    for _ in range(turns):
        await asyncio.sleep(0)

with ThreadPoolExecutor(12) as pool:
    list(pool.map(asyncio.run, map(main, range(12))))
"""


class StartTest(Test):
    @needs_private_gateway
    @asynchronous
    async def test_missing_command_says_how_to_get_it(self) -> None:
        with self.fails("gateway-missing", "docs/operation/install.md"):
            await unibus.connect(executable=HOME / "absent")

    @asynchronous
    async def test_gateway_says_why_it_cannot_connect(self) -> None:
        with self.fails("no-identity", "nobody"):
            await unibus.connect("nobody")

    @asynchronous
    async def test_early_end_shows_the_last_words(self) -> None:
        with (
            self.assertLogs("unibus.gateway"),
            self.fails("gateway-lost", "status 78, after it wrote:\n  gateway --stdio --profile=bot -v"),
        ):
            await unibus.connect("bot", options=["-v"], executable=script('echo "$@" >&2; exit 78'))

    @needs_private_gateway
    @asynchronous
    async def test_silent_gateway_is_killed_after_the_timeout(self) -> None:
        with self.fails("gateway-timeout"):
            await unibus.connect(executable=script("sleep 600"), timeout=0.1)

    @needs_private_gateway
    @asynchronous
    async def test_start_can_be_cancelled_at_each_moment(self) -> None:
        launcher = script("sleep 600; exit")  # its child holds the pipes too
        for turns in range(12):
            connecting = asyncio.ensure_future(unibus.connect(executable=launcher))
            for _ in range(turns):
                await asyncio.sleep(0)
            time.sleep(0.02)  # noqa: ASYNC251 - a stalled loop gives the launcher time for that child
            connecting.cancel()
            with self.assertRaises(asyncio.CancelledError):
                await connecting

    @needs_private_gateway
    @asynchronous
    async def test_program_can_end_at_each_moment_of_the_start(self) -> None:
        async with program("-c", ENDS_WHILE_CONNECTING, script("cat >/dev/null; exit")) as ending:
            self.assertEqual(await ending.wait(), 0)

    @needs_private_gateway
    @asynchronous
    async def test_damaged_output_fails_what_waits(self) -> None:
        with self.fails("gateway-lost", "not of its protocol"):
            await unibus.connect(executable=script("echo '{\"id\":'; sleep 600"))


class DeathTest(BusTest):
    @needs_private_gateway
    @asynchronous
    async def test_dead_gateway_fails_all_that_waits(self) -> None:
        launcher, pid = watched_launcher()
        handler = Endless()
        async with unibus.connect(executable=launcher) as bus:
            room = await bus.create_room()
            service = await room.serve("endless", handler)
            waits = asyncio.gather(room.request("endless"), anext(room.subscribe()), service.run(), bus.run(), return_exceptions=True)
            await handler.started.wait()
            os.kill(pid(), signal.SIGKILL)
            self.assertEqual([str(error) for error in await waits], ["the gateway was killed by signal 9 [gateway-lost]"] * 4)
            await handler.ended.wait()
            with self.fails("gateway-lost"):
                await room.publish("too late")

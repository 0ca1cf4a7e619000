import asyncio
import os
import random
import signal
import sys
import time

import unibus
from tests import ROOT, forking_server
from tests.harness import (
    SHARED,
    TIMEOUT,
    BusTest,
    asynchronous,
    eventually,
    is_running,
    needs_private_gateway,
    next_line,
    program,
    run,
    script,
    watched_launcher,
)
from tests.test_sync import echo

EARLY_SIGTERM = """
import os, signal

os.register_at_fork(after_in_child=lambda: os.kill(os.getpid(), signal.SIGTERM))  # runs before the library's hook
from unibus._sigterm import on_sigterm

with on_sigterm(lambda: None):
    if os.fork() == 0:
        os._exit(0)
    print(os.waitstatus_to_exitcode(os.wait()[1]), signal.SIGTERM in signal.pthread_sigmask(signal.SIG_BLOCK, ()))
"""

FORKING_PROGRAM = """
import asyncio, os, subprocess, sys, time, unibus

async def main():
    async with unibus.connect(executable=sys.argv[1]) as bus:
        subprocess.Popen(["sleep", "600"], close_fds=False)
        if os.fork() == 0:
            try:
                await bus.rooms()
            except RuntimeError:
                await bus.aclose()
                print("ready", flush=True)
            time.sleep(600)
        await bus.run()

asyncio.run(main())
"""

HOOKLESS_FORK = """
import ctypes, os, signal, sys, unibus.sync

sys.setswitchinterval(600)  # or the fork may find a thread that asks for the GIL
unibus._process.EXIT_SECONDS = unibus._socket.EXIT_SECONDS = 600
with unibus.sync.connect() as bus:
    room = bus.room(sys.argv[1])
    if ctypes.PyDLL(None).fork() == 0:
        signal.pause()  # with all descriptors of its parent
    if child := ctypes.PyDLL(None).fork():
        os.waitpid(child, 0)
    reply = room.request("fork", "parent" if child else "child", wait=True)
print(reply.text, flush=True)
"""

INTERRUPTED_PROGRAM = """
import asyncio, contextlib, signal, sys, unibus

signal.signal(signal.SIGINT, signal.default_int_handler)  # a shell's background job inherits that it is ignored

async def main():
    async with unibus.connect() as bus:
        room = await bus.room(sys.argv[1])
        try:
            asyncio.get_running_loop().call_soon(lambda: print("ready", flush=True))
            await bus.run()
        finally:
            await room.publish("goodbye")

with contextlib.suppress(KeyboardInterrupt):
    asyncio.run(main())
"""


class EndTest(BusTest):
    @asynchronous
    async def test_closing_delivers_what_was_published_and_ends_the_gateway(self) -> None:
        launcher, pid = watched_launcher()
        room, _ = await self.shared_room(history=True)
        async with unibus.connect(executable=launcher) as bus:
            bobs = await bus.room(room.id)
            receipts = [asyncio.create_task(bobs.publish(str(number))) for number in range(3000)]
            await asyncio.sleep(0)  # lets the tasks begin
        if not SHARED:
            self.assertFalse(is_running(pid()))
        self.assertTrue(all(receipt.stored for receipt in await asyncio.gather(*receipts)))
        await bus.run()
        with self.fails("closed"):
            await bus.rooms()

    @needs_private_gateway
    @asynchronous
    async def test_killed_program_leaves_no_gateway_though_its_children_live(self) -> None:
        launcher, pid = watched_launcher()
        async with program("-W", "ignore", "-c", FORKING_PROGRAM, launcher) as process:
            self.assertEqual(await next_line(process), "ready")
            self.assertTrue(is_running(pid()))
            process.kill()
            await eventually(lambda: not is_running(pid()))

    @asynchronous
    async def test_program_can_use_the_bus_after_ctrl_c(self) -> None:
        room, _ = await self.shared_room()
        async with room.subscribe() as messages, program("-c", INTERRUPTED_PROGRAM, room.id) as process:
            self.assertEqual(await next_line(process), "ready")
            os.killpg(process.pid, signal.SIGINT)
            self.assertEqual((await anext(messages)).text, "goodbye")
            self.assertEqual(await process.wait(), 0)

    def test_killed_reader_loses_nothing(self) -> None:
        kills = int(os.environ.get("SDK_TEST_KILLS", "3"))
        run(self.kill_reader(kills), TIMEOUT + 20 * kills)

    async def kill_reader(self, kills: int) -> None:
        room, _ = await self.shared_room(history=True)
        chance = random.Random(3)
        receipts: list[asyncio.Task[unibus.Receipt]] = []
        read: list[int] = []

        async def publish() -> None:
            began = time.monotonic()
            while True:
                receipts.append(asyncio.create_task(room.publish(str(len(receipts)))))
                await asyncio.sleep(began + len(receipts) / 100 - time.monotonic())

        publisher = asyncio.create_task(publish())
        self.addCleanup(publisher.cancel)
        for killed in range(kills + 1):
            if killed == kills:
                publisher.cancel()
            async with program(ROOT / "examples/follow.py", room.id) as reader:
                last = len(receipts) - 1 + (chance.randrange(1, 150) if killed < kills else 0)
                while not read or read[-1] < last:
                    read.append(int(await next_line(reader)))
                reader.kill()
                read.extend(map(int, (await reader.communicate())[0].split()))
        await asyncio.gather(*receipts)
        print(f"\n{kills} kills: {len(receipts)} published, {len(read)} read", file=sys.stderr)
        self.assertEqual(list(dict.fromkeys(read)), list(range(len(receipts))))
        self.assertEqual(read.count(0), 1, "the saved position has not moved")


class ForkTest(BusTest):
    @asynchronous
    async def test_bus_works_and_closes_after_forks_without_hooks(self) -> None:
        room, _ = await self.shared_room()
        async with room.serve("fork", unibus.in_thread(echo)), program("-c", HOOKLESS_FORK, room.id) as server:
            self.assertEqual([await next_line(server), await next_line(server)], ["child", "parent"])

    @asynchronous
    async def test_sigterm_ends_the_child_of_a_draining_worker_in_its_first_moment(self) -> None:
        async with program("-c", EARLY_SIGTERM) as process:
            self.assertEqual(await next_line(process), "-15 False")

    @asynchronous
    async def test_forked_processes_use_the_room_of_their_parent_and_leave_no_gateway(self) -> None:
        launcher = script('echo $$ >>"$0.pids"; exec unibus "$@"')
        room, _ = await self.shared_room()
        async with room.serve("fork", unibus.in_thread(echo)), program(forking_server.__file__, launcher, room.id) as server:
            self.assertEqual(await asyncio.gather(next_line(server), server.wait()), ["[0, 0, 0] child child", 0])
        if not SHARED:
            self.assertEqual([is_running(int(pid)) for pid in launcher.with_suffix(".pids").read_text().split()], [False] * 3)

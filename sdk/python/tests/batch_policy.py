"""Tests the scheduling policy of a gateway's threads. It needs Linux and its command `chrt`."""

import asyncio
import contextlib
import os

import unibus
from tests.harness import BusTest, asynchronous, eventually, watched_launcher


def policies_of(pid: int) -> set[int]:
    policies = set()
    for thread in os.listdir(f"/proc/{pid}/task"):
        with contextlib.suppress(ProcessLookupError):
            policies.add(os.sched_getscheduler(int(thread)))
    return policies


class PolicyTest(BusTest):
    @asynchronous
    async def test_gateway_has_the_batch_policy_only_while_it_has_many_requests_at_once(self) -> None:
        launcher, pid = watched_launcher()
        async with unibus.connect(executable=launcher) as bus:
            room = await bus.create_room()
            async with room.serve("echo", lambda call: call.read(), concurrency=64):
                for _ in range(1000):
                    await room.request("echo")
                    self.assertEqual(os.sched_getscheduler(pid()), os.SCHED_OTHER)
                while os.sched_getscheduler(pid()) != os.SCHED_BATCH:
                    await asyncio.gather(*(room.request("echo") for _ in range(64)))
                await eventually(lambda: policies_of(pid()) == {os.SCHED_OTHER})

import asyncio
import signal
import socket
import time
import unittest

import unibus
from tests.harness import BusTest, asynchronous, eventually
from tests.test_hook import tell_span
from unibus._start_gate import StartGate


class WaitingTest(BusTest):
    @asynchronous
    async def test_burst_keeps_its_order_and_holds_up_nothing_else(self) -> None:
        room, bobs = await self.shared_room()
        served: list[int] = []
        talking: list[unibus.Call] = []

        async def note(call: unibus.IncomingCall) -> None:
            served.append(await call.json())

        async def talk() -> None:
            async with room.call("absent", wait=True) as call:
                talking.append(call)
                await call.send("first")
                await call.finish("second")
                await anext(call)

        burst: list[asyncio.Task[object]] = [
            asyncio.create_task(room.request("note", json=number, wait=True, timeout=None)) for number in range(2500)
        ]
        burst += [asyncio.create_task(talk()) for _ in range(2500)]
        await eventually(lambda: len(talking) == 2500)
        async with bobs.serve("other", unibus.IncomingCall.read):
            await room.request("other", wait=True)
            await room.publish("meanwhile")
        for task in burst[100:]:
            task.cancel()
        async with bobs.serve("note", note, concurrency=1):
            await asyncio.gather(*burst[:100])
        self.assertEqual(served[:100], list(range(100)))

    @asynchronous
    async def test_calls_beyond_the_space_of_the_gateway_keep_their_deadlines(self) -> None:
        room, bobs = await self.shared_room()
        large = [room.stream("large", "x" * (6 << 20), wait=True) for _ in range(6)]
        last = room.stream("large", "last", wait=True, timeout=100)
        with self.fails("busy", "behind earlier ones"):
            await room.request("large", wait=True, timeout=0.5)

        async def time_left(call: unibus.IncomingCall) -> unibus.Content:
            return unibus.json_content(call.time_left)

        async with bobs.serve("small", time_left):
            await room.request("small", wait=True)
        for stream in reversed(large):
            await stream.aclose()
        async with bobs.serve("large", time_left):
            self.assertLess((await anext(last)).json(), 99.5)


class RunTest(BusTest):
    @asynchronous
    async def test_run_raises_the_error_of_the_last_service(self) -> None:
        (first, bobs_first), (second, bobs_second) = await self.shared_room(), await self.shared_room()
        service = await bobs_first.serve("first", tell_span)
        await bobs_second.serve("second", tell_span)
        running = asyncio.create_task(self.bob.run())
        with self.assertLogs("unibus", "ERROR"):
            await first.remove(self.bob.endpoint)
            with self.fails("removed"):
                await service.run()
            await self.bob.rooms()
            self.assertFalse(running.done())
            await second.remove(self.bob.endpoint)
            with self.fails("removed"):
                await running

    @asynchronous
    async def test_sigterm_lets_jobs_finish_and_hands_the_rest_back(self) -> None:
        queue, bobs = await self.shared_room(queue=True)
        begun: list[str] = []

        async def handler(job: unibus.IncomingJob) -> str:
            begun.append(job.text)
            await (service.run() if job.text == "quick" else asyncio.Event().wait())
            return "finished"

        before = signal.getsignal(signal.SIGTERM)
        async with unibus.connect() as bus:
            running = asyncio.create_task(bus.run(drain=1))
            service = await (await bus.room(queue.id)).work("deploy", handler)
            quick, slow = [await queue.submit("deploy", text, lease=3600, attempts=1) for text in ("quick", "slow")]
            await eventually(lambda: len(begun) == 2)
            signal.raise_signal(signal.SIGTERM)
            signal.raise_signal(signal.SIGTERM)
            await running
        self.assertEqual(((await quick.result()).text, signal.getsignal(signal.SIGTERM)), ("finished", before))
        async with bobs.work("deploy", tell_span):
            self.assertEqual((await slow.result()).text, "")


class StartGateTest(unittest.IsolatedAsyncioTestCase):
    async def test_next_job_starts_only_after_the_loop_has_read_what_came_while_a_handler_held_it(self) -> None:
        gate, (gateway, program) = StartGate(), socket.socketpair()
        seen: list[str] = []

        def hold_loop(name: str) -> None:
            seen.append(name)
            gateway.send(b"handed back")
            time.sleep(0.05)

        async def start(name: str) -> None:
            await gate.enter()
            hold_loop(name)

        with gateway, program:
            asyncio.get_running_loop().add_reader(program, lambda: seen.append(program.recv(16).decode()))
            await asyncio.gather(start("first"), start("second"))
            asyncio.get_running_loop().remove_reader(program)
        self.assertEqual(seen[:3], ["first", "handed back", "second"])

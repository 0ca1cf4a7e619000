"""Handlers as users write them who have not read about replays. NaturalExpectations.java says what each must give.

The signal "go" comes when the job has parked, so a wait for it causes a replay.
"""

import asyncio
import inspect
import random
import time
from collections.abc import Awaitable, Callable, Container
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Any

from world import World

from unibus import IncomingJob, in_thread, sync

# The last release lacks the options that some handlers use, so it runs them without.
_HAS_OPTIONS = "independent" in inspect.signature(IncomingJob.step).parameters
_INDEPENDENT: dict[str, Any] = {"independent": True} if _HAS_OPTIONS else {}
_TRIES: dict[str, Any] = {"attempts": 5} if _HAS_OPTIONS else {}


class DeclinedError(Exception):
    def __init__(self, *, reason: str) -> None:
        super().__init__("the bank has declined the card")
        self.reason = reason


class Response:
    def __init__(self, status_code: int) -> None:
        self.status_code, self.headers = status_code, {"server": "shop"}

    def json(self) -> dict[str, str]:
        return {"reason": "gone"}


class HttpError(Exception):
    def __init__(self, response: Response) -> None:
        super().__init__(f"status {response.status_code}")
        self.response = response


def _flaky(job: IncomingJob, world: World, effect: str, outages: int, error: Exception | None = None) -> None:
    """Raises an error in its first calls, and later has an effect."""
    if world.count(job, effect) <= outages:
        raise error or ConnectionError("503")
    world.record(job, effect)


async def _act(job: IncomingJob, world: World, effect: str, *, outages: int = 0, seconds: float = 0, **options: Any) -> None:
    """Runs a step that takes a while, and after its outages has the effect of its name."""

    async def work() -> None:
        await asyncio.sleep(seconds)
        _flaky(job, world, effect, outages)

    await job.step(effect, work, **options)


# Tries that the handler makes itself


async def three_tries(job: IncomingJob, world: World) -> None:
    def call() -> None:
        world.record(job, "try")
        raise ConnectionError("503")

    for _ in range(3):
        try:
            return await job.step("call", call)
        except ConnectionError:
            await job.sleep("backoff", 7)
    return None


async def retry_loop(job: IncomingJob, world: World) -> None:
    while True:
        try:
            await _act(job, world, "call", outages=2)
            break
        except ConnectionError:
            await job.sleep("backoff", 6)
    await job.wait_for_signal("go")
    await _act(job, world, "ship")


# Paths that change between runs. The runs after the first stand for a later hour, or for a new deployment.


async def timer_then_read(job: IncomingJob, world: World) -> None:
    stock = asyncio.ensure_future(job.step("stock", lambda: asyncio.sleep(3)))
    is_in_time, _ = await asyncio.wait([stock], timeout=1)
    await asyncio.sleep(4)
    await _act(job, world, "ship" if is_in_time else "refund")
    await job.wait_for_signal("go")


async def clock_chooses(job: IncomingJob, world: World) -> None:
    await _act(job, world, "express" if world.is_first(job, "run") else "standard")
    await job.wait_for_signal("go")


async def renamed_step(job: IncomingJob, world: World) -> None:
    await job.step("charge" if world.is_first(job, "run") else "take money", lambda: world.record(job, "charge"))
    await job.wait_for_signal("go")


async def same_name_other_argument(job: IncomingJob, world: World) -> None:
    way = "invoice" if world.is_first(job, "run") else "card"
    await job.step("pay", lambda: world.record(job, way))
    await job.wait_for_signal("go")
    await job.step("receipt", lambda: world.record(job, f"receipt for {way}"))


async def same_name_inside_on_thread(job: IncomingJob, world: World) -> None:
    def order(blocking: sync.IncomingJob) -> None:
        def send(mail: str) -> None:
            blocking.step("send", lambda: world.record(job, mail))

        with ThreadPoolExecutor(2) as pool:
            blocking.step("order", lambda: pool.submit(send, "confirmation").result())
        blocking.wait_for_signal("go")
        send("reminder")

    await in_thread(order)(job)


async def added_step(job: IncomingJob, world: World, **options: Any) -> None:
    if not world.is_first(job, "run"):
        await _act(job, world, "check", **options)
    await _act(job, world, "pack")
    await job.wait_for_signal("go")
    await _act(job, world, "ship")


async def added_independent(job: IncomingJob, world: World) -> None:
    await added_step(job, world, **_INDEPENDENT)


async def added_after_last_step(job: IncomingJob, world: World) -> None:
    await _act(job, world, "pack")
    if not world.is_first(job, "run"):
        await _act(job, world, "check")
    await job.wait_for_signal("go")
    await _act(job, world, "ship")


async def removed_step(job: IncomingJob, world: World) -> None:
    await _act(job, world, "pack")
    if world.is_first(job, "run"):
        await _act(job, world, "check")
    await job.wait_for_signal("go")
    await _act(job, world, "ship")


async def removed_with_stub(job: IncomingJob, world: World) -> None:
    await _act(job, world, "pack")
    if world.is_first(job, "run"):
        await _act(job, world, "check")
    else:
        await job.step("check", lambda: None)
    await job.wait_for_signal("go")
    await _act(job, world, "ship")


async def unsent_mails(job: IncomingJob, world: World, **options: Any) -> None:
    for i in range(4):
        if f"mail {i}" not in world.effects(job):
            await _act(job, world, f"mail {i}", outages=int(i == 2), **options)


async def unsent_independent(job: IncomingJob, world: World) -> None:
    await unsent_mails(job, world, **_INDEPENDENT)


async def _call_until_outage(job: IncomingJob, world: World, i: int) -> None:
    """Fails once half of the first attempt's calls are done."""
    await asyncio.sleep(0.2)
    if job.attempt == 1 and len(world.effects(job)) >= 10:
        raise ConnectionError("503")
    world.record(job, f"call {i}")


async def _after_jitter(limit: asyncio.Semaphore, work: Callable[[], Awaitable[None]]) -> None:
    await asyncio.sleep(random.random() / 2)
    async with limit:
        await work()


async def shuffled_limit(job: IncomingJob, world: World) -> None:
    limit = asyncio.Semaphore(2)

    async def call(i: int) -> None:
        await _after_jitter(limit, lambda: job.step(f"call {i}", partial(_call_until_outage, job, world, i)))

    await asyncio.gather(*map(call, range(20)))


async def shuffled_limit_inside(job: IncomingJob, world: World) -> None:
    limit = asyncio.Semaphore(2)

    async def call(i: int) -> None:
        await job.step(f"call {i}", lambda: _after_jitter(limit, partial(_call_until_outage, job, world, i)))

    await asyncio.gather(*map(call, range(20)))


# Fallbacks


async def own_class(job: IncomingJob, world: World) -> None:
    try:
        await job.step("card", lambda: _flaky(job, world, "card", 1, DeclinedError(reason="limit")))
    except DeclinedError as error:
        await _act(job, world, "invoice" if error.reason == "limit" else "block")
    await job.wait_for_signal("go")


async def local_class(job: IncomingJob, world: World) -> None:
    class ExpiredError(Exception):
        pass

    try:
        await job.step("card", lambda: _flaky(job, world, "card", 1, ExpiredError()))
    except ExpiredError:
        await _act(job, world, "invoice")
    await job.wait_for_signal("go")


async def wrapped_error(job: IncomingJob, world: World) -> None:
    """Needs Python 3.11. It spells out what ``except*`` does, so that older versions can still read this file."""

    async def charge() -> None:
        async with asyncio.TaskGroup() as group:
            group.create_task(asyncio.to_thread(_flaky, job, world, "card", 1))

    try:
        await job.step("card", charge)
    except ExceptionGroup as errors:  # noqa: F821
        if errors.split(ConnectionError)[1]:
            raise
        await _act(job, world, "invoice")
    await job.wait_for_signal("go")


async def _update(job: IncomingJob, world: World) -> None:
    await job.step("update", lambda: _flaky(job, world, "update", 1, HttpError(Response(404))))


async def response_status(job: IncomingJob, world: World) -> None:
    try:
        await _update(job, world)
    except HttpError as error:
        if error.response.status_code != 404:
            raise
        await _act(job, world, "create")
    await job.wait_for_signal("go")


async def response_method(job: IncomingJob, world: World) -> None:
    try:
        await _update(job, world)
    except HttpError as error:
        if error.response.json()["reason"] != "gone":
            raise
        await _act(job, world, "create")
    await job.wait_for_signal("go")


async def error_then_signal(job: IncomingJob, world: World) -> None:
    try:
        await _act(job, world, "card", outages=1)
    except ConnectionError:
        await job.wait_for_signal("go")
        await _act(job, world, "transfer")


async def fallback_then_failing_step(job: IncomingJob, world: World) -> None:
    try:
        await _act(job, world, "card", outages=1)
    except ConnectionError:
        await _act(job, world, "invoice")
    await _act(job, world, "ship", outages=1)


async def fallback_retried_by_hand(job: IncomingJob, world: World) -> None:
    await fallback_then_failing_step(job, world)


async def fallback_on_thread(job: IncomingJob, world: World) -> None:
    def order(blocking: sync.IncomingJob) -> None:
        def pay() -> None:
            try:
                blocking.step("card", lambda: _flaky(job, world, "card", 1))
            except ConnectionError:
                blocking.step("invoice", lambda: world.record(job, "invoice"))

        with ThreadPoolExecutor(2) as pool:
            pool.submit(pay).result()
        if job.attempt == 1:
            raise KeyError("address")
        blocking.step("ship", lambda: _flaky(job, world, "ship", 1))

    await in_thread(order)(job)


# Errors that the handler raises again after another step


async def saga(job: IncomingJob, world: World, **options: Any) -> None:
    await _act(job, world, "charge")
    try:
        await _act(job, world, "ship", outages=1, **options)
    except Exception:
        await _act(job, world, "refund")
        raise


async def saga_with_tries(job: IncomingJob, world: World) -> None:
    await saga(job, world, **_TRIES)


async def undo_and_rethrow(job: IncomingJob, world: World) -> None:
    await _act(job, world, "reserve")
    try:
        await _act(job, world, "charge", outages=1)
    except ConnectionError:
        await _act(job, world, "release")
        raise
    await _act(job, world, "ship")


async def _settle(*work: Awaitable[None]) -> None:
    """Lets all work end, and then raises its first error."""
    for error in await asyncio.gather(*work, return_exceptions=True):
        if error:
            raise error


async def parallel_undo(job: IncomingJob, world: World) -> None:
    try:
        await _settle(_act(job, world, "hotel", seconds=0.3), _act(job, world, "flight", outages=1))
    except ConnectionError:
        await _act(job, world, "release")
        raise
    await _act(job, world, "confirm")


async def alert_and_rethrow(job: IncomingJob, world: World, **options: Any) -> None:
    try:
        await _act(job, world, "upload", outages=2)
    except ConnectionError:
        await _act(job, world, "alert", **options)
        raise


async def alert_independent(job: IncomingJob, world: World) -> None:
    await alert_and_rethrow(job, world, **_INDEPENDENT)


async def loop_then_raise(job: IncomingJob, world: World, **options: Any) -> None:
    errors = []
    for i in range(3):
        try:
            await _act(job, world, f"shop {i}", outages=int(i == 0), **options)
        except ConnectionError as error:
            errors.append(error)
    if errors:
        raise errors[0]


async def loop_independent(job: IncomingJob, world: World) -> None:
    await loop_then_raise(job, world, **_INDEPENDENT)


# Batches in which some steps fail


def _calls(job: IncomingJob, world: World, permits: int, failing: Container[int], count: int = 12, **options: Any) -> list[Awaitable[None]]:
    """Returns the steps of a batch behind a limit, some of which fail once."""
    limit = asyncio.Semaphore(permits)

    async def call(i: int) -> None:
        async with limit:
            await _act(job, world, f"call {i}", outages=int(i in failing), seconds=0.05, **options)

    return [call(i) for i in range(count)]


async def _gather_and_clean_up(calls: list[Awaitable[None]]) -> None:
    try:
        await asyncio.gather(*calls)
    finally:
        await asyncio.sleep(1)


async def lock_slow_clean_up(job: IncomingJob, world: World) -> None:
    await _gather_and_clean_up(_calls(job, world, 1, {2}))


async def lock_independent(job: IncomingJob, world: World) -> None:
    await _gather_and_clean_up(_calls(job, world, 1, {2}, **_INDEPENDENT))


async def batch_behind_lock(job: IncomingJob, world: World) -> None:
    await asyncio.gather(*_calls(job, world, 1, {4}))


async def batch_slow_clean_up(job: IncomingJob, world: World) -> None:
    await _gather_and_clean_up(_calls(job, world, 3, {2}))


async def settled_without_limit(job: IncomingJob, world: World) -> None:
    await _settle(*_calls(job, world, 12, {0, 3, 4, 7, 9, 11}))


async def settled_behind_limit(job: IncomingJob, world: World) -> None:
    await _settle(*_calls(job, world, 3, {0, 4}))


async def settled_outage(job: IncomingJob, world: World) -> None:
    await _settle(*_calls(job, world, 3, range(3, 23), count=30))


async def thread_pool(job: IncomingJob, world: World) -> None:
    def call(i: int) -> None:
        time.sleep(0.05)
        _flaky(job, world, f"call {i}", int(i in (1, 2, 3, 5)))

    def call_all(blocking: sync.IncomingJob) -> None:
        with ThreadPoolExecutor(3) as pool:
            calls = [pool.submit(blocking.step, f"call {i}", partial(call, i)) for i in range(12)]
        for each in calls:
            each.result()

    await in_thread(call_all)(job)

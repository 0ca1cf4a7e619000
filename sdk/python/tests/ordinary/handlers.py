"""Handlers as their users would write them. Expectations.java says what each must give.

Each waits once for the signal "go", which comes when all jobs of its service have parked.
"""

import asyncio
import fcntl
import sqlite3
from collections.abc import Awaitable
from contextlib import closing
from functools import partial

from world import World

from unibus import IncomingJob


async def _act(job: IncomingJob, world: World, effect: str, seconds: float = 0) -> str:
    """Runs a step that takes a while, and then has the effect of its name."""

    async def work() -> str:
        await asyncio.sleep(seconds)
        return world.record(job, effect)

    return await job.step(effect, work)


async def _finish(job: IncomingJob, result: str = "ok") -> str:
    await job.wait_for_signal("go")
    return result


# Limits, retries and timers around steps


async def limit_with_retries(job: IncomingJob, world: World) -> str:
    limit = asyncio.Semaphore(3)

    async def call(i: int) -> None:
        await asyncio.sleep(0.3)
        if i % 3 == 0 and world.is_first(job, f"call {i}"):
            raise ConnectionError
        world.record(job, f"call {i}")

    async def call_until_done(i: int) -> None:
        while True:
            try:
                async with limit:
                    return await job.step(f"call {i}", partial(call, i))
            except ConnectionError:
                await asyncio.sleep(0.5)

    await asyncio.gather(*map(call_until_done, range(12)))
    return await _finish(job)


async def read_then_step(job: IncomingJob, world: World) -> str:
    limit = asyncio.Semaphore(3)

    async def upload(i: int) -> None:
        await asyncio.to_thread(world.has_happened, job, f"file {i}")
        async with limit:
            await _act(job, world, f"upload {i}", 0.1 + i % 3 * 0.1)

    await asyncio.gather(*map(upload, range(12)))
    return await _finish(job)


async def settled_batch(job: IncomingJob, world: World) -> str:
    limit = asyncio.Semaphore(3)

    async def call(i: int) -> None:
        await asyncio.sleep(0.1 + i % 3 * 0.2)
        if i % 4 == 0 and job.attempt == 1:
            raise ConnectionError
        world.record(job, f"call {i}")

    async def limited(i: int) -> None:
        async with limit:
            await job.step(f"call {i}", partial(call, i))

    if any(await asyncio.gather(*map(limited, range(12)), return_exceptions=True)):
        raise RuntimeError("some calls have failed")
    return await _finish(job)


async def ample_timer(job: IncomingJob, world: World) -> str:
    limit = asyncio.Semaphore(2)

    async def charge(i: int) -> None:
        await asyncio.sleep(0.3)
        if i < 2 and world.is_first(job, f"card {i}"):
            raise ConnectionError
        world.record(job, f"card {i}")

    async def pay(i: int) -> None:
        try:
            async with limit:
                await asyncio.wait_for(job.step(f"card {i}", partial(charge, i)), 9)
        except ConnectionError:
            await pay(i)
        except asyncio.TimeoutError:
            await _act(job, world, f"invoice {i}")

    await _act(job, world, "prepare", 5)
    await asyncio.gather(*map(pay, range(6)))
    return await _finish(job)


async def unsent_mails(job: IncomingJob, world: World) -> str:
    limit = asyncio.Semaphore(3)

    async def send(i: int) -> None:
        await asyncio.sleep(0.5 + i % 3 * 0.2)
        if world.is_first(job, f"mail {i}"):
            world.record(job, f"mail {i}")

    async def mail(i: int) -> None:
        async with limit:
            await job.step(f"mail {i}", partial(send, i))

    await asyncio.gather(*(mail(i) for i in range(36) if not world.has_happened(job, f"mail {i}")))
    return await _finish(job)


async def alert_and_raise(job: IncomingJob, world: World) -> str:
    async def send() -> None:
        if job.attempt == 1:
            await asyncio.sleep(8)
            raise ConnectionError
        world.record(job, "upload")

    async def upload() -> None:
        try:
            await job.step("upload", send)
        except ConnectionError:
            await _act(job, world, "alert")
            raise

    error, _ = await asyncio.gather(upload(), _act(job, world, "index", 9), return_exceptions=True)
    if error:
        raise error
    return await _finish(job)


async def pause_beside_timer(job: IncomingJob, world: World) -> str:
    async def pay() -> None:
        await _act(job, world, "prepare", 7)
        try:
            await asyncio.wait_for(_act(job, world, "card", 2), 6)
        except asyncio.TimeoutError:
            await _act(job, world, "invoice")

    async def remind() -> None:
        await asyncio.sleep(8)
        await _act(job, world, "remind")

    await asyncio.gather(pay(), remind())
    return await _finish(job)


# What a handler holds while it waits


async def scratch_file(job: IncomingJob, world: World) -> str:
    letter = world.directory / "letter.txt"
    letter.write_text(job.text)
    await job.sleep("warm up", 3)
    return await _finish(job, await job.step("print", letter.read_text))


async def file_lock(job: IncomingJob, world: World) -> str:
    with (world.directory / "deploy.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        await _act(job, world, "copy")
        return await _finish(job)


async def connection_pool(job: IncomingJob, world: World) -> str:
    await asyncio.wait_for(world.connections.acquire(), 1)
    try:
        await _act(job, world, "query")
        return await _finish(job)
    finally:
        world.connections.release()


async def large_picture(job: IncomingJob, world: World) -> str:
    world.pictures += 1
    try:
        if world.pictures > 2:
            raise MemoryError
        await _act(job, world, "scale")
        return await _finish(job)
    finally:
        world.pictures -= 1


async def watchdog(job: IncomingJob, world: World) -> str:
    async def poll() -> str:
        for i in range(7):
            await _act(job, world, f"look {i}")
            await job.sleep(f"pause {i}", 2)
        return await _finish(job)

    return await asyncio.wait_for(poll(), 15)


def _open_ledger(job: IncomingJob, world: World) -> sqlite3.Connection:
    ledger = sqlite3.connect(world.directory / f"{job.text}.db")
    ledger.execute("create table if not exists entries(what)")
    return ledger


def _enter(ledger: sqlite3.Connection, what: str) -> None:
    ledger.execute("insert into entries values (?)", [what])


def _entries(ledger: sqlite3.Connection) -> str:
    return "+".join(what for (what,) in ledger.execute("select what from entries"))


async def transaction_in_steps(job: IncomingJob, world: World) -> str:
    with closing(_open_ledger(job, world)) as ledger:

        def book(what: str) -> None:
            with ledger:
                _enter(ledger, what)

        await job.step("debit", partial(book, "debit"))
        await job.sleep("cool off", 2)
        await job.step("credit", partial(book, "credit"))
        return await _finish(job, _entries(ledger))


async def transaction_around_wait(job: IncomingJob, world: World) -> str:
    with closing(_open_ledger(job, world)) as ledger:
        with ledger:
            await job.step("debit", partial(_enter, ledger, "debit"))
            await job.sleep("cool off", 2)
            await job.step("credit", partial(_enter, ledger, "credit"))
        return await _finish(job, _entries(ledger))


# Time-outs that the handler catches


async def _ask_shop(job: IncomingJob, world: World, i: int) -> None:
    await asyncio.sleep(60 if job.attempt == 1 else 0)
    world.record(job, f"shop {i}")


async def caught_time_outs(job: IncomingJob, world: World) -> str:
    late = None
    for i in range(2):
        try:
            await asyncio.wait_for(job.step(f"shop {i}", partial(_ask_shop, job, world, i)), 4)
        except asyncio.TimeoutError as error:
            late = error
    await job.wait_for_signal("go")
    if late:
        raise late
    return "ok"


async def time_outs_inside_steps(job: IncomingJob, world: World) -> str:
    async def ask(i: int) -> None:
        await asyncio.wait_for(_ask_shop(job, world, i), 4)

    late = None
    for i in range(2):
        try:
            await job.step(f"shop {i}", partial(ask, i))
        except asyncio.TimeoutError as error:
            late = error
    await job.wait_for_signal("go")
    if late:
        raise late
    return "ok"


async def signal_beside_step(job: IncomingJob, world: World) -> str:
    async def upload() -> None:
        await asyncio.sleep(8)
        await world.signal(job, "confirmed")

    confirmation, _ = await asyncio.gather(job.wait_for_signal("confirmed", timeout=2), job.step("upload", upload))
    return await _finish(job, "confirmed" if confirmation else "expired")


async def _pay_by_card_or_invoice(job: IncomingJob, world: World, *, declines: bool = False) -> None:
    async def charge() -> None:
        if world.is_first(job, "card"):
            await asyncio.sleep(0 if declines else 60)
            raise ConnectionError
        world.record(job, "card")

    try:
        await asyncio.wait_for(job.step("card", charge), 4)
    except (asyncio.TimeoutError, ConnectionError):
        await _act(job, world, "invoice")


async def fallback_then_error(job: IncomingJob, world: World) -> str:
    await _pay_by_card_or_invoice(job, world)
    await job.wait_for_signal("go")
    if job.attempt == 1:
        raise RuntimeError("the mail server is down")
    return "ok"


async def fallback_then_time_out(job: IncomingJob, world: World) -> str:
    await _pay_by_card_or_invoice(job, world)
    await job.wait_for_signal("go")
    await asyncio.wait_for(_act(job, world, "ship", 60 if job.attempt == 1 else 0), 4)
    return "ok"


async def fallback_then_sleep(job: IncomingJob, world: World) -> str:
    await job.wait_for_signal("go")
    await _pay_by_card_or_invoice(job, world, declines=True)
    # The jobs do not wake together, since one that finds no slot within a second is replayed.
    await job.sleep("settle", 4 if job.text == "0" else 0.1)
    return "ok"


# Code that lives beside a wait


async def heartbeat(job: IncomingJob, world: World) -> str:
    async def beat() -> None:
        while True:
            (world.directory / "alive").touch()
            await asyncio.sleep(1)

    beating = asyncio.create_task(beat())
    try:
        return await _finish(job)
    finally:
        beating.cancel()


async def mail_after_pause(job: IncomingJob, world: World) -> str:
    async def send() -> None:
        world.record(job, "mail")
        await world.signal(job, "reply")

    async def mail() -> None:
        await asyncio.sleep(2.5)
        await job.step("mail", send)

    await asyncio.gather(job.wait_for_signal("reply"), mail())
    return await _finish(job)


async def mail_beside_polling(job: IncomingJob, world: World) -> str:
    async def mail() -> None:
        await asyncio.sleep(2.5)
        await job.step("mail", lambda: world.record(job, "mail"))

    await job.wait_for_signal("go")
    mailing = asyncio.create_task(mail())
    for _ in range(24):
        if mailing.done():
            return "ok"
        await job.sleep("poll", 1)
    return "late"


async def declined_beside_sleep(job: IncomingJob, world: World) -> str:
    async def charge() -> None:
        await asyncio.sleep(0.3)
        if world.is_first(job, "card"):
            raise ConnectionError
        world.record(job, "card")

    await job.wait_for_signal("go")
    card, _ = await asyncio.gather(job.step("card", charge), job.sleep("settle", 4 if job.text == "0" else 1), return_exceptions=True)
    if isinstance(card, ConnectionError):
        await job.step("invoice", lambda: world.record(job, "invoice"))
    return "ok"


async def catch_all_loop(job: IncomingJob, world: World) -> str:
    for _ in range(5000):
        try:
            return await _finish(job)
        except BaseException:
            continue
    return world.record(job, "spin")


# Races whose winner pauses


async def _race(*branches: Awaitable[str]) -> str:
    done, losers = await asyncio.wait([asyncio.ensure_future(branch) for branch in branches], return_when=asyncio.FIRST_COMPLETED)
    for loser in losers:
        loser.cancel()
    return done.pop().result()


async def _offer(job: IncomingJob, name: str, seconds: float, *, after: float = 0) -> str:
    await asyncio.sleep(after)
    return await job.step(name, lambda: asyncio.sleep(seconds, name))


async def _order_from(job: IncomingJob, world: World, winner: str) -> str:
    await job.step(f"order from {winner}", lambda: world.record(job, "order"))
    return await _finish(job)


async def race_after_pause(job: IncomingJob, world: World) -> str:
    return await _order_from(job, world, await _race(_offer(job, "slow", 3), _offer(job, "fast", 0, after=0.02)))


async def race_against_sleep(job: IncomingJob, world: World) -> str:
    async def deadline() -> str:
        await job.sleep("deadline", 8)
        return "nobody"

    async def negotiate() -> str:
        await _offer(job, "first", 0)
        return await _offer(job, "second", 0, after=1.5)

    return await _order_from(job, world, await _race(deadline(), negotiate()))


async def deadline_over_group(job: IncomingJob, world: World) -> str:
    async def compare() -> str:
        await _offer(job, "first", 2)
        return min(await asyncio.gather(_offer(job, "second", 3), _offer(job, "third", 3)))

    return await _order_from(job, world, await _race(compare(), asyncio.sleep(4, "nobody")))


async def second_deadline(job: IncomingJob, world: World) -> str:
    async def negotiate() -> str:
        await _offer(job, "first", 2)
        return await _offer(job, "second", 3, after=0.1)

    await _race(_offer(job, "slow", 8), asyncio.sleep(0.5, "nobody"))
    return await _order_from(job, world, await _race(negotiate(), asyncio.sleep(4, "nobody")))


async def race_beside_error(job: IncomingJob, world: World) -> str:
    """The first attempt fails after its order. In the second, the check fails while the race is replayed."""

    async def buy() -> None:
        offers = [asyncio.ensure_future(_offer(job, "slow", 2)), asyncio.ensure_future(_offer(job, "fast", 0))]
        done, _ = await asyncio.wait(offers, return_when=asyncio.FIRST_COMPLETED)
        winner = next(offer.result() for offer in offers if offer in done)
        await job.step(f"order from {winner}", lambda: world.record(job, "order"))
        await asyncio.wait(offers)
        if job.attempt < 3:
            raise ConnectionError

    async def check() -> None:
        if job.attempt == 2:
            raise ConnectionError

    await job.wait_for_signal("go")
    await asyncio.gather(job.step("buy", buy), check())
    return "ok"

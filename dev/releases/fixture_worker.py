"""Serves the jobs whose runs and turns dev/make-release-fixtures stores. Each archive has the copy that its release ran.

fixture_worker.py QUEUE stored   as the release, whose card hangs and whose stock is busy
fixture_worker.py QUEUE new      as a later build. All work succeeds at once, so a lost event or step changes a result
"""

import asyncio
import sys

import unibus
from unibus.agents import Say, Turn, agent, approve

QUEUE, ERA = sys.argv[1:]
IS_RELEASE = ERA == "stored"
TEN_YEARS = 3650 * 86400
MORE_THAN_A_PIECE = 50_000


async def race(job: unibus.IncomingJob) -> str:
    """Lets a signal win against a step that is stored later. Without events, a replay would get that step first."""
    decided = asyncio.Event()

    async def quote() -> str:
        await decided.wait()
        return f"{ERA} quote"

    step = asyncio.create_task(job.step("quote", quote))
    signal = asyncio.create_task(job.wait_for_signal("offer"))
    done, _ = await asyncio.wait([step, signal], return_when=asyncio.FIRST_COMPLETED)
    decided.set()
    winner = "quote" if step in done else "offer"
    price = await step
    await job.wait_for_signal("go")
    return f"{winner} won, {price}"


async def pay(job: unibus.IncomingJob) -> str:
    """Falls back after an error that asks for a retry, and after a native time-out. Only events keep these failures."""

    async def stock() -> str:
        if IS_RELEASE:
            raise unibus.RetryAfterError(60)
        return "from stock"

    async def card() -> str:
        if IS_RELEASE:
            await asyncio.Event().wait()
        return "by card"

    try:
        goods = await job.step("stock", stock, keep_failure=True)
    except unibus.RetryAfterError:
        goods = await job.step("order", lambda: f"{ERA} order")
    try:
        payment = await asyncio.wait_for(job.step("card", card), 2)
    except asyncio.TimeoutError:
        payment = await job.step("invoice", lambda: f"{ERA} invoice")
    await job.wait_for_signal("go")
    return f"{goods}, {payment}"


async def support(turn: Turn) -> list[str]:
    async def speak(text: str) -> str:
        async def model(say: Say) -> str:
            await say(f"{ERA} {text}")
            return f"{ERA} {text}"

        return str(await turn.model(model))

    async def refund() -> str:
        await approve("Refund?", timeout=TEN_YEARS)
        return f"{ERA} refund"

    if turn.job.text == "hello":
        return [await speak("greeting"), "x" * MORE_THAN_A_PIECE]
    plan = await speak("plan")
    order = await turn.tool("lookup", "17", lambda: f"{ERA} lamp")
    if turn.job.text == "fail":
        raise unibus.PermanentError("The model is confused.")
    paid = await turn.tool("refund", "48", refund)
    greeting, padding = turn.history
    return [await speak(f"summary of {greeting}, {len(padding)}, {plan}, {order}, {paid}")]


async def main() -> None:
    async with unibus.connect() as bus:
        queue = await bus.room(QUEUE)
        await queue.work("race", race)
        await queue.work("pay", pay)
        await queue.work("support", agent(support, keep=TEN_YEARS))
        await bus.run(drain=30)


asyncio.run(main())

"""The trials that kill the worker, and so run one at a time."""

import asyncio
import random

import unibus
from actors import Customer, Worker, expect
from scripted_model import Reply
from trials import DONE, calling

KILLS = 20


async def kill_in_a_stream_at_a_question_and_in_a_payment(worker: Worker) -> None:
    reader, asker, payer = Customer(worker), Customer(worker), Customer(worker)
    second_half = asyncio.Event()
    held = Reply("It is a lamp.", second_half=second_half)
    payer.plan_fault("slow")
    reading = await reader.send(Reply("I look.", [reader.lookup()]), held, attempts=2)
    asking = await asker.send(calling(asker.lookup()), calling(asker.refund()), DONE, attempts=2)
    paying = await payer.send(calling(payer.refund()), DONE, attempts=2)
    await worker.until(asking.question)
    await payer.approve(paying)
    await worker.until(lambda: held.streams and payer.effects())

    worker.restart()
    second_half.set()

    results = await asyncio.gather(reader.result(reading), asker.result(asking), payer.result(paying))
    expect(results, [held.text, DONE.text, DONE.text])
    expect((reader.effects(), len(reader.script.requests)), (["lookup"], 3))
    expect(asker.effects(), ["lookup", "refund 48"])
    expect((payer.effects(), len(payer.payment_keys()), payer.questions), (["refund 48"] * 2, 1, []))


async def followers_see_each_text_once_after_a_kill(worker: Worker) -> None:
    anna, second_half = Customer(worker), asyncio.Event()
    held = Reply("It is a lamp", second_half=second_half)
    job = await anna.send(Reply("I look.", [anna.lookup()]), held, attempts=2)
    early = Follower(job)
    await worker.until(lambda: early.text == "I look.\n\nIt is ")

    worker.restart()
    await worker.until(lambda: held.streams == 2)
    late = Follower(job)
    await worker.until(lambda: late.text)
    second_half.set()

    await worker.until(lambda: early.task.done() and late.task.done())
    expect([early.text, late.text], ["I look.\n\nIt is a lamp"] * 2)


async def random_kills_lose_no_turn_and_change_no_key(worker: Worker) -> None:
    customers = [Customer(worker) for _ in range(3)]

    def count_effects() -> int:
        return sum(len(each.effects()) for each in customers)

    async def kill() -> None:
        for _ in range(KILLS):
            goal = count_effects() + random.randint(1, 2)
            await worker.until(lambda goal=goal: count_effects() >= goal)
            await asyncio.sleep(0.3 * random.random() ** 2)  # most kills fall among the writes that follow an effect
            worker.restart()

    async def talk(anna: Customer) -> None:
        texts: list[str] = []
        while not killer.done():
            texts.append(f"Answer {len(texts) + 1}")
            await anna.talk(calling(anna.lookup(), anna.refund(len(texts))), Reply(texts[-1]), attempts=KILLS + 1)
        await anna.talk(DONE)
        expect([text for text in anna.seen("assistant") if text], texts)
        expect(set(anna.effects()), {"lookup", *(f"refund {index + 1}" for index in range(len(texts)))})
        expect((len(anna.questions), len(anna.payment_keys())), (len(texts), len(texts)))
        expect([call.state for turn in await anna.conversation.turns() for call in turn.calls], ["done"] * 2 * len(texts))
        print(f"  {len(texts)} turns, in which {len(anna.effects()) - 2 * len(texts)} tools ran again")

    async with asyncio.TaskGroup() as tasks:
        killer = tasks.create_task(kill())
        for customer in customers:
            tasks.create_task(talk(customer))


class Follower:
    """Has the text that a page would show."""

    def __init__(self, job: unibus.Job) -> None:
        self.text = ""
        self.task = asyncio.create_task(self._follow(job))

    async def _follow(self, job: unibus.Job) -> None:
        async for part in job.output():
            self.text = ("" if part.restarted else self.text) + part.text


ALL = [
    kill_in_a_stream_at_a_question_and_in_a_payment,
    followers_see_each_text_once_after_a_kill,
    random_kills_lose_no_turn_and_change_no_key,
]

"""The Python worker of UndoWorkersIT, which explains its words."""

import asyncio
import sys
import time
from pathlib import Path

import unibus
import unibus.sync


class Order:
    def __init__(self, text: str) -> None:
        self.name, *self.words = text.split()

    def may_go(self) -> bool:
        return Path(f"{self.name}.go").exists()

    def path(self) -> str:
        return "new" if self.may_go() else "old"

    def write(self, effect: str) -> None:
        with Path(self.name).open("a") as file:
            file.write(f"{effect} ")

    def must_hang(self, word: str) -> bool:
        """Begins an undo."""
        if word == "flaky" and "error" not in Path(self.name).read_text():
            self.write("error")
            raise ConnectionError("the warehouse is busy")
        if word == "broken" and not self.may_go():
            raise unibus.PermanentError("closed", "the warehouse is closed")
        return word == "hang" and not self.may_go()


async def handle(job: unibus.IncomingJob) -> None:
    order = Order(job.text)

    async def await_go(effect: str) -> None:
        order.write(effect)
        while not order.may_go():  # noqa: ASYNC110 - it waits for a file
            await asyncio.sleep(0.05)

    async def undo(word: str) -> None:
        if order.must_hang(word):
            await await_go("hanging")
        order.write(f"-{word}")

    async def follow(word: str) -> None:
        async def work() -> str:
            if word == "slow":
                await await_go("working")
            order.write(f"+{word}")
            return word

        match word:
            case "sleep" | "nap":
                await job.sleep(word, 3600 if word == "sleep" else 1)
            case "signal":
                await job.wait_for_signal("go")
            case "child":
                await job.join([await job.spawn(word, "order", f"{order.name} flaky sleep")])
            case "work":
                await job.step(word, lambda: await_go("working"))
            case "path":
                await job.step(order.path(), lambda: order.write(order.path()))
            case "fail":
                raise unibus.PermanentError("sold-out", "nothing is left")
            case _:
                await job.step(word, work, undo=undo)

    for word in order.words:
        try:
            await follow(word)
        except unibus.PermanentError:
            raise
        except BaseException:
            await job.step("fallback", lambda: order.write("fallback"))
            raise


def handle_blocking(job: unibus.sync.IncomingJob) -> None:
    order = Order(job.text)

    def await_go(effect: str) -> None:
        order.write(effect)
        while not order.may_go():
            if job.cancelled:
                raise asyncio.CancelledError
            time.sleep(0.05)

    def undo(word: str) -> None:
        if order.must_hang(word):
            await_go("hanging")
        order.write(f"-{word}")

    def follow(word: str) -> None:
        def work() -> str:
            if word == "slow":
                await_go("working")
            order.write(f"+{word}")
            return word

        match word:
            case "sleep" | "nap":
                job.sleep(word, 3600 if word == "sleep" else 1)
            case "signal":
                job.wait_for_signal("go")
            case "child":
                job.join([job.spawn(word, "order", f"{order.name} flaky sleep")])
            case "work":
                job.step(word, lambda: await_go("working"))
            case "path":
                job.step(order.path(), lambda: order.write(order.path()))
            case "fail":
                raise unibus.PermanentError("sold-out", "nothing is left")
            case _:
                job.step(word, work, undo=undo)

    for word in order.words:
        try:
            follow(word)
        except unibus.PermanentError:
            raise
        except BaseException:
            job.step("fallback", lambda: order.write("fallback"))
            raise


async def main() -> None:
    async with unibus.connect(executable=sys.argv[1]) as bus:
        handler = unibus.in_thread(handle_blocking) if sys.argv[2:] else handle
        await (await bus.room("orders")).work("order", handler, concurrency=16, park_at_once=True)
        await asyncio.to_thread(sys.stdin.read)


if __name__ == "__main__":
    asyncio.run(main())

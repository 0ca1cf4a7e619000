"""Times the features of a queue in Python. Its argument is the queue, and FeatureProbe.java lists the commands."""

import asyncio
import itertools
import sys
import time
from collections.abc import Awaitable, Callable, Iterable

import unibus

TENANTS = 50
PAGE = 25

app = unibus.App(sys.argv[1])
undone: list[object] = []


@app.task
async def echo(text: str) -> str:
    return text


async def plain(job: unibus.IncomingJob) -> str:
    return job.tenant or job.text


async def steps(job: unibus.IncomingJob) -> str:
    for number in range(2 * int(job.text)):
        await job.step(f"step{number}", lambda: "x")
    return job.text


async def tries(job: unibus.IncomingJob) -> str:
    count = itertools.count()

    def work() -> str:
        if next(count) % 2 == 0:
            raise OSError("the first try fails")
        return "x"

    for number in range(int(job.text)):
        await job.step(f"step{number}", work, attempts=2, backoff=0.001)
    return str(next(count) // 2)


async def undo(job: unibus.IncomingJob) -> None:
    for number in range(int(job.text)):
        await job.step(f"step{number}", lambda: "x", undo=lambda value: undone.append(value))
    raise unibus.PermanentError("refused", "The steps must be undone.")


async def children(job: unibus.IncomingJob) -> str:
    texts = numbers(int(job.text))
    results = await job.join(await job.spawn_all("child", [unibus.JobRequest("plain", text) for text in texts]))
    return job.text if [result.text for result in results] == texts else "wrong"


def numbers(size: int) -> list[str]:
    return [str(number) for number in range(size)]


async def results_of(jobs: Iterable[unibus.Job]) -> list[str]:
    return [result.text for result in await asyncio.gather(*(job.result() for job in jobs))]


async def count(search: unibus.JobSearch) -> int:
    return sum([1 async for _ in search])


async def is_right(room: unibus.Room, open_job: str, command: str, size: int) -> bool:
    async def listed(request: Callable[[str], unibus.JobRequest]) -> list[unibus.Job]:
        return list(await room.submit_all(map(request, numbers(size))))

    async def result() -> str:
        return (await (await room.submit(command, str(size))).result()).text

    match command:
        case "plain":
            return await results_of(await listed(lambda text: unibus.JobRequest("plain", text))) == numbers(size)
        case "tenants":
            return await results_of(await listed(lambda text: unibus.JobRequest("plain", "0", tenant=text))) == numbers(size)
        case "tasks":
            jobs = await echo.asubmit_all([{"text": text} for text in numbers(size)])
            return await asyncio.gather(*(job.result() for job in jobs)) == numbers(size)
        case "debounce":
            burst = await listed(lambda text: unibus.JobRequest("plain", text, group="one", debounce=3600))
            await burst[-1].run_now()
            return await results_of(burst) == [str(size - 1)] * size
        case "undo":
            undone.clear()
            (error,) = await asyncio.gather(result(), return_exceptions=True)
            return isinstance(error, unibus.CallError) and error.code == "refused" and len(undone) == size
        case "show":
            return (await (await room.job(open_job)).info()).phase == "delayed"
        case "oldest":
            return await count(room.search_jobs(tags={"order": 0}, limit=PAGE)) == 1
        case "latest":
            return await count(room.search_jobs(limit=PAGE)) == PAGE
        case "tenant":
            return await count(room.search_jobs(tenant=0, limit=PAGE)) == min(PAGE, size // TENANTS)
        case "scan":
            return await count(room.search_jobs()) == size
        case _:
            return await result() == str(size)


async def main() -> None:
    worker = asyncio.create_task(app.arun())
    async with unibus.connect() as working:  # an app also works on one connection, and submits on another
        handlers: list[Callable[[unibus.IncomingJob], Awaitable[str | None]]] = [plain, steps, tries, undo, children]
        for handler in handlers:
            await (await working.room(sys.argv[1])).work(handler.__name__, handler)
        room = await app.aqueue()
        open_job = "".join(job.id for job in await room.jobs("delayed", limit=1))
        print("ready", flush=True)
        while line := await asyncio.to_thread(sys.stdin.readline):
            command, size = line.split()
            begin = time.perf_counter()
            if not await is_right(room, open_job, command, int(size)):
                raise ValueError(f"{command} {size} has a wrong outcome")
            print(1000 * (time.perf_counter() - begin), flush=True)
    worker.cancel()


asyncio.run(main())

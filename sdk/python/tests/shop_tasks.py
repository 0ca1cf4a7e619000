"""The tasks that the tests run in a worker's process. The variable QUEUE names their queue."""

import os
import threading
import time
from datetime import date

import unibus

app = unibus.App(os.environ.get("QUEUE", "shop.jobs"), timeout="2m")  # the first submission starts a gateway

THREADS = 40  # more than any pool of Python has
_all_threads = threading.Barrier(THREADS)
_running: list[object] = []


@app.task
def meet() -> int:
    return _occupy()


@app.task
def meet_too() -> int:
    return _occupy()


def _occupy() -> int:
    """Returns how many jobs run at once, after as many as the limit have."""
    _running.append(None)
    _all_threads.wait(60)
    most = len(_running)
    _all_threads.wait(60)
    _running.pop()
    return most


@app.task
async def weekday(day: date) -> tuple[date, int]:
    return day, day.isoweekday()


@app.task(bind=True)
def plan(job: unibus.sync.IncomingJob, days: list[date]) -> list[int]:
    job.step("note", lambda: weekday.options(key="from a task").submit(days[0]).result())
    return [number for _, number in weekday.spawn_all(job, [{"day": day} for day in days]).results()]


@app.task(attempts=3, backoff="1ms")
def broken() -> None:
    raise KeyError("secret")


@app.task(bind=True, retry_for="1h", backoff="1ms")
def flaky(job: unibus.sync.IncomingJob) -> int:
    if job.attempt < 7:
        raise ConnectionError
    return job.attempt


@app.task
def slow(file: str) -> str:
    print("started", flush=True)
    while not os.path.exists(file):
        time.sleep(0.01)
    return "finished"


@app.task(cron="30 2 * * *", zone="Europe/Berlin")
def report() -> None: ...


@app.task(cron="@daily")
def taken() -> None: ...

"""Uses a blocking bus from greenlets and from a forked child. It patches after its imports, as `gunicorn --preload -k gevent` does."""

import asyncio
import os

import gevent.monkey  # type: ignore[import-untyped]
import gevent.pool  # type: ignore[import-untyped]

import unibus.sync

gevent.monkey.patch_all()


def shout(job: unibus.sync.IncomingJob) -> str:
    return "Django would refuse this" if asyncio._get_running_loop() else job.step("shout", job.text.upper)


def ask(text: str) -> str:
    return queue.submit("shout", text).result().text


with unibus.sync.connect() as bus:
    queue = bus.create_room(queue=True)
    queue.work("shout", shout)
    print("".join(gevent.pool.Pool(5).map(ask, "abcde")), flush=True)
    if child := os.fork():
        os.waitpid(child, 0)
    print(ask("parent" if child else "child"), flush=True)

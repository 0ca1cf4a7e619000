import contextlib
import time
from collections.abc import Iterator

import unibus.sync


@contextlib.contextmanager
def timed(operation: unibus.Operation) -> Iterator[None]:
    began = time.monotonic()
    try:
        yield
    finally:
        print(f"{operation.kind} {operation.service}: {time.monotonic() - began:.3f} s")


def count(job: unibus.sync.IncomingJob) -> unibus.Content:
    words = job.step("split", lambda: job.json()["text"].split())
    return unibus.json_content({"words": len(words)})


with unibus.sync.connect(hook=timed) as bus:
    bus.room("team.jobs").work("count", count, concurrency=4)
    bus.run(drain=60)

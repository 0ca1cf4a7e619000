"""The programs of GunicornWorkersIT: an application whose processes work on jobs, and as a script their submitter, which harms two."""

import os
import signal
import time
from collections.abc import Callable
from pathlib import Path

import unibus.sync

WORKERS, SLOTS, JOBS = 8, 2, 200
TIMEOUT = 120
LEASE = 15
"""The seconds after which the jobs of the frozen worker go to the others."""


def hold(job: unibus.sync.IncomingJob) -> list[int]:
    """Holds a job until its round is released. Returns its number, the process that began it, and this one."""
    round_, number = job.json()
    began = job.step("begin", os.getpid)
    Path(f"{round_}.{number}.{os.getpid()}").touch()
    while not (Path(f"released-{round_}").exists() or job.wait_cancelled(0.05)):
        pass
    return [number, began, os.getpid()]


def application() -> Callable[..., list[bytes]]:
    unibus.sync.connect(executable="/absent").room("team.jobs").work("hold", hold, concurrency=SLOTS)

    def answer(environment: object, start_response: Callable[..., object]) -> list[bytes]:
        start_response("204 No Content", [])
        return []

    return answer


def fill_slots(queue: unibus.sync.Room, round_: str) -> tuple[list[unibus.sync.Job], list[int]]:
    """Submits the jobs of a round. Returns them and the workers, when each slot holds one."""
    jobs = queue.submit_all(unibus.JobRequest("hold", json=[round_, number], lease=LEASE) for number in range(JOBS))
    deadline = time.monotonic() + TIMEOUT
    while len(held := list(Path().glob(f"{round_}.*"))) < WORKERS * SLOTS:
        assert time.monotonic() < deadline, f"the workers hold only {held}"
        time.sleep(0.05)
    workers = sorted({int(each.suffix[1:]) for each in held})
    assert len(workers) == WORKERS, held
    return jobs, workers


def release(jobs: list[unibus.sync.Job], round_: str) -> list[int]:
    """Requires the result of each job, and returns the first process of those that another has finished."""
    Path(f"released-{round_}").touch()
    results = [job.result(timeout=TIMEOUT).json() for job in jobs]
    assert [number for number, _, _ in results] == list(range(JOBS)), results
    return sorted(began for _, began, ended in results if began != ended)


def main() -> None:
    with unibus.sync.connect() as bus:
        queue = bus.room("team.jobs")
        jobs, (killed, frozen, *_) = fill_slots(queue, "faults")
        os.kill(killed, signal.SIGKILL)
        os.kill(frozen, signal.SIGSTOP)
        try:
            moved = release(jobs, "faults")
        finally:
            os.kill(frozen, signal.SIGCONT)
        assert moved == [killed] * SLOTS + [frozen] * SLOTS, (moved, killed, frozen)

        jobs, workers = fill_slots(queue, "recovery")
        assert frozen in workers, (frozen, workers)
        assert not release(jobs, "recovery")
        print("no job is lost")


if __name__ == "__main__":
    main()

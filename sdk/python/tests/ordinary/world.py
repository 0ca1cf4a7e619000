"""What the handlers of one service act on."""

import asyncio
import itertools
from pathlib import Path

import unibus


class World:
    """Its files outlive the worker. Its connections and its memory belong to the process."""

    def __init__(self, queue: unibus.Room, directory: Path) -> None:
        self.queue, self.directory = queue, directory
        self.connections = asyncio.Semaphore(2)
        self.pictures = 0

    def record(self, job: unibus.IncomingJob, effect: str) -> str:
        with (self.directory / f"{job.text}.effects").open("a") as effects:
            effects.write(f"{effect}\n")
        return effect

    def effects(self, job: unibus.IncomingJob) -> list[str]:
        file = self.directory / f"{job.text}.effects"
        return file.read_text().splitlines() if file.exists() else []

    def has_happened(self, job: unibus.IncomingJob, event: str) -> bool:
        return (self.directory / f"{job.text} {event}").exists()

    def is_first(self, job: unibus.IncomingJob, event: str) -> bool:
        """Notes an event, and returns whether it is new to this job."""
        try:
            (self.directory / f"{job.text} {event}").touch(exist_ok=False)
        except FileExistsError:
            return False
        return True

    def count(self, job: unibus.IncomingJob, event: str) -> int:
        """Notes an event, and returns how often it has now happened to this job."""
        return next(count for count in itertools.count(1) if self.is_first(job, f"{event} #{count}"))

    async def signal(self, job: unibus.IncomingJob, name: str) -> None:
        await (await self.queue.job(job.id)).signal(name)

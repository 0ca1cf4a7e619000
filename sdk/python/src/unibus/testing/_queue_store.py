"""The jobs of a fake queue. It knows keys, groups and families, and no limits, rates or turns."""

from __future__ import annotations

import heapq
import itertools
import threading

from .. import _wire
from .._data import Content
from .._errors import CallError, UnibusError
from .._wire import Json
from ._contents import content_of
from ._queued_job import QueuedJob


class QueueStore:
    """Hands out jobs by the virtual time at which they are due. Any thread may call it."""

    def __init__(self) -> None:
        self.jobs: dict[str, QueuedJob] = {}
        self._keys: dict[tuple[str, str | None], QueuedJob] = {}
        self._groups: dict[tuple[str, str | None], list[QueuedJob]] = {}
        self._due: list[tuple[float, int, int, QueuedJob]] = []
        self._places = itertools.count()
        self._now = 0.0
        self._lock = threading.RLock()

    def all(self) -> list[QueuedJob]:
        with self._lock:
            return list(self.jobs.values())

    def submit(self, options: Json, content: Content) -> tuple[QueuedJob, bool]:
        """Returns the job, and whether it is an earlier one."""
        if_busy = "replace" if "debounce_ms" in options else options.get("if_busy", "wait")
        if if_busy != "wait" and "group" not in options:
            raise UnibusError("invalid-params", "if_busy and debounce need a group")
        if if_busy != "wait" and "key" in options:
            raise UnibusError("invalid-params", "a job that skips, replaces or debounces cannot have a key: give only the group")
        if "debounce_ms" in options and options.keys() & {"delay_ms", "at"}:
            raise UnibusError("invalid-params", "a debounce is the job's delay: give no other delay or time with it")
        with self._lock:
            earlier = self._keys.get((options["service"], options.get("key")))
            if earlier and earlier.phase != "cancelled":
                return earlier, True
            line = self._groups.get((options["service"], options.get("group")))
            if line and if_busy == "skip":
                return line[0], True
            last, job = line[-1] if line else None, self._add(QueuedJob(options, content))
            if last and if_busy == "replace" and last._is_replaceable and not last.attempts:
                last._successor = job
                self.cancel(last)
            return job, False

    def _add(self, job: QueuedJob) -> QueuedJob:
        self.jobs[job.id] = job
        if job.key is not None:
            self._keys[job.task, job.key] = job
        line = [] if job.group is None else self._groups.setdefault((job.task, job.group), [])
        line.append(job)
        if len(line) == 1:
            self._push(job, job.delay)
        return job

    def _push(self, job: QueuedJob, delay: float) -> None:
        heapq.heappush(self._due, (self._now + delay, -job.priority, next(self._places), job))

    def take(self) -> QueuedJob | None:
        with self._lock:
            while self._due:
                self._now, _, _, job = heapq.heappop(self._due)
                if job._is_open and not job._is_parked:
                    return job
            return None

    def put_back(self, job: QueuedJob, pause: float | None) -> None:
        """Takes a job after a run, with the children that it has spawned."""
        with self._lock:
            for name, request in job._flows.spawned.items():
                if name not in job._children:
                    options = {"tenant": job.tenant, "tags": job.tags, **_wire.job_options(request)}
                    content = content_of(_wire.either(request.content, request.json))
                    child = job._children[name] = self._add(QueuedJob(options, content, job._flows.ids[name]))
                    child._parent = job, name
            self._go_on(job, pause)

    def _go_on(self, job: QueuedJob, pause: float | None) -> None:
        if job.phase != "done" and (not job._is_open or job._flows.steps.undos.cause):
            for child in job._children.values():
                self.cancel(child)
        if pause is not None:
            self._push(job, pause)
        elif not job._is_open:
            self._on_end(job)

    def _on_end(self, job: QueuedJob) -> None:
        if line := self._groups.get((job.task, job.group)):
            was_first = line[0] is job
            line.remove(job)
            if line and was_first:
                self._push(line[0], line[0].delay)
        if job._parent:
            parent, name = job._parent
            parent._flows.end_child(name, job._outcome)
            self.wake(parent)

    def wake(self, job: QueuedJob) -> None:
        with self._lock:
            if job._is_parked:
                job.phase, job._is_parked = "waiting", False
                self._push(job, 0)

    def cancel(self, job: QueuedJob) -> bool:
        with self._lock:
            if not job._is_open or job._is_cancelled or job._flows.steps.undos.cause:
                return job._is_open
            job._is_cancelled = True
            if job.phase == "running":
                job._fake.cancel()
            else:
                self._go_on(job, job._give_up(CallError("cancelled", "the job was cancelled")))
            return True

    def forget(self, job: QueuedJob) -> bool:
        with self._lock:
            if job.phase != "failed":
                return False
            self._keys.pop((job.task, job.key), None)
            del self.jobs[job.id]
            return True

    def pass_timeout(self) -> bool:
        """Ends the first time-out of the youngest job that waits, so a child's before its parent's. Returns false if none has one."""
        with self._lock:
            for job in reversed(self.jobs.values()):
                if job._is_parked and job._flows.clock.pass_timeout():
                    self.wake(job)
                    return True
            return False

"""The submitted jobs of a task, whose results have the type that its function returns."""

from __future__ import annotations

import functools
import logging
from typing import TYPE_CHECKING, Generic, TypeVar

from .. import _celery, _jobs
from .._durations import Duration, seconds
from ..sync import _bus
from ..sync._twins import run_here
from ._link import worker_connection
from ._signature import TaskSignature

_log = logging.getLogger("unibus")

_R = TypeVar("_R")


@functools.lru_cache(1000)
def _warn_of_wait(task: str) -> None:
    message = "a task keeps its slot while it waits for %s(), so enough of them stop this worker: write %s.spawn(job, ...) with bind=True"
    _log.warning(message, task, task)


class _Advising:
    if not TYPE_CHECKING:

        def __getattr__(self, name: str) -> object:
            raise _celery.missing("a job", name, _celery.RESULT)


class AsyncTaskJob(_jobs.Job, _Advising, Generic[_R]):
    """A `unibus.Job` of a task, for any event loop."""

    def __init__(self, job: _jobs.Job, signature: TaskSignature) -> None:
        super().__init__(job._room, {"id": job.id, "duplicate": job.duplicate, "service": job._service})
        self._signature = signature

    async def result(self, *, timeout: Duration | None = None) -> _R:  # type: ignore[override]  # the value in place of its content
        """Waits for what the task has returned, or raises the job's `CallError`. A time-out ends only the wait, as ``deadline``."""
        if worker_connection.get():
            _warn_of_wait(self._service)
        value: _R = self._signature.decode_result(await super().result(timeout=None if timeout is None else seconds("timeout", timeout)))
        return value


class TaskJob(_bus.Job, _Advising, Generic[_R]):
    """A `unibus.sync.Job` of a task, for any thread."""

    _twin: AsyncTaskJob[_R]

    def result(self, *, timeout: Duration | None = None) -> _R:  # type: ignore[override]  # the value in place of its content
        """Waits for what the task has returned, or raises the job's `CallError`. A time-out ends only the wait, as ``deadline``."""
        return run_here(self._twin.result(timeout=timeout))

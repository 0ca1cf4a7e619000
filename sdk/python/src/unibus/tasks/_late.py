"""Keeps the jobs that an outage has held up after their commit, and submits them when it is over."""

from __future__ import annotations

import atexit
import collections
import dataclasses
import logging
import threading
import time
import uuid
from collections.abc import Callable, Coroutine
from typing import Any

from .._data import JobRequest
from .._errors import UnibusError
from .._forks import notice_fork, reset_after_fork
from ..sync._twins import run_here
from ._link import OUTAGE_CODES

_log = logging.getLogger("unibus")

_Store = Callable[[JobRequest, bool], Coroutine[Any, Any, object]]
"""Submits a job, and blocks instead of suspending if it is told to."""

_PASSING = OUTAGE_CODES | {"not-sent", "queue-full"}
_MAX_JOBS = 10_000
_PAUSE_SECONDS = 1
_EXIT_SECONDS = 10


class LateJobs:
    """Those of one app in one process, in their order. It has a thread only while it has jobs."""

    def __init__(self) -> None:
        self._forget()
        reset_after_fork(self._forget)

    def _forget(self) -> None:
        self._lock = threading.Lock()
        self._jobs: collections.deque[tuple[JobRequest, _Store]] = collections.deque()
        self._thread: threading.Thread | None = None

    async def submit(self, job: JobRequest, store: _Store, *, blocks: bool) -> None:
        """Stores the job, or keeps it. Raises an error that waiting does not cure. Only the first jobs of an outage wait for it."""
        notice_fork()
        if not self._jobs:
            try:
                await store(job, blocks)
                return
            except UnibusError as error:
                if error.code not in _PASSING:
                    raise
                message = "this process keeps a job of %s() and all later ones of commits, until the queue takes them (%s)"
                _log.warning(message, job.service, error.code)
        if job.key is None and job.debounce is None and job.if_busy in (None, "wait"):
            job = dataclasses.replace(job, key=str(uuid.uuid4()))  # each further try may end with an unknown outcome
        self._keep(job, store)

    def _keep(self, job: JobRequest, store: _Store) -> None:
        with self._lock:
            if len(self._jobs) >= _MAX_JOBS:
                raise UnibusError("not-sent", f"a job of {job.service}() is not stored, since {_MAX_JOBS} others wait for the queue")
            self._jobs.append((job, store))
            if self._thread is None:
                self._thread = threading.Thread(target=self._send_all, name="unibus late jobs", daemon=True)
                self._thread.start()
                atexit.register(self.wait)

    def _send_all(self) -> None:
        while True:
            self._send(*self._jobs[0])
            with self._lock:
                self._jobs.popleft()
                if not self._jobs:
                    self._thread = None
                    atexit.unregister(self.wait)
                    return

    def _send(self, job: JobRequest, store: _Store) -> None:
        while True:
            try:
                run_here(store(job, True))
                return
            except Exception as error:
                if not isinstance(error, UnibusError) or error.code not in _PASSING:
                    _log.error("a job of %s() is lost, since the queue has refused it after its commit: %s", job.service, error)
                    return
            time.sleep(_PAUSE_SECONDS)

    def wait(self) -> None:
        """Gives the jobs a last chance before the process or its connection ends."""
        notice_fork()
        if thread := self._thread:
            thread.join(_EXIT_SECONDS)
        with self._lock:
            counts = collections.Counter(job.service for job, _ in self._jobs)
        if counts:
            jobs = ", ".join(f"{count} {'job' if count == 1 else 'jobs'} of {task}()" for task, count in counts.items())
            _log.error("the end of this process loses what has not reached the queue after its commit: %s", jobs)

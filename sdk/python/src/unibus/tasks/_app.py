"""The tasks of one queue."""

from __future__ import annotations

import asyncio
import functools
import importlib
import logging
import os
from collections.abc import Callable, Coroutine, Iterable, Mapping, Sequence
from types import MappingProxyType
from typing import TYPE_CHECKING, Any, Literal, ParamSpec, TypeVar, overload

from .. import _celery, sync
from .._bus import connect
from .._connection import Settings
from .._durations import Duration, seconds
from .._exchange import running_loop
from .._hooks import Hook
from .._room import Room
from .._submissions import Submission
from ..sync._twins import run_here
from . import _django
from ._definition import TaskDefinition
from ._jobs import AsyncTaskJob, TaskJob
from ._late import LateJobs
from ._link import AppLink
from ._options import TaskOptions, checked, count
from ._signature import TaskSignature
from ._task import Task
from ._worker import Worker

if TYPE_CHECKING:
    from typing_extensions import Unpack

    from ._kinds import AsyncTask, BoundTaskDecorator, PlainTask, TaskDecorator

_P = ParamSpec("_P")
_R = TypeVar("_R")
_Path = str | os.PathLike[str]

_SUBMITTER_WAITS_SECONDS = 5  # for a node that restarts. It is less than the time-out, so that a submission learns why none has answered.
_WORKER_WAITS_SECONDS = 365 * 86_400


class App:
    """The tasks of one queue, for the programs that submit them and for their workers.

    It connects at its first use, and again in a forked process. All threads and event loops of a process share that connection,
    which replaces a lost gateway, and ends with the process.

    Args:
        queue: The subject of the queue. Under ``unibus dev``, one that is missing is created.
        include: Further modules with tasks of this app, which a worker imports, and `job` if it needs them.
        timeout: How long a submission may take, with the first connection.
        wait_for_node: How long connecting is tried again. By default, a submitter does so for 5 s, and a worker until a node answers.

    The other arguments are those of `unibus.connect`.
    """

    def __init__(
        self,
        queue: str,
        *,
        include: Iterable[str] = (),
        timeout: Duration | None = 10,
        profile: _Path | None = None,
        identity: _Path | None = None,
        url: str | None = None,
        ca: _Path | None = None,
        state: _Path | None = None,
        options: Sequence[str] = (),
        executable: _Path = "unibus",
        hook: Hook | None = None,
        wait_for_node: Duration | None = None,
    ) -> None:
        if not isinstance(queue, str) or not queue:
            raise TypeError('an app needs the subject of its queue, as in unibus.App("shop.jobs")')
        self._tasks: dict[str, Task[..., Any]] = {}
        self.subject: str = queue
        """The subject of the queue."""
        self.tasks: Mapping[str, Task[..., Any]] = MappingProxyType(self._tasks)
        """The tasks so far, by name."""
        self._include = [include] if isinstance(include, str) else list(include)
        self._timeout = None if timeout is None else seconds("timeout", timeout)
        self._wait_for_node = None if wait_for_node is None else seconds("wait_for_node", wait_for_node)
        self._hook = hook
        self._connect = functools.partial(
            connect, profile=profile, identity=identity, url=url, ca=ca, state=state, options=options, executable=executable, hook=hook
        )
        self._links: dict[None, AppLink] = {}  # has at most one, and needs no lock, which a fork could find taken
        self._late = LateJobs()
        self._fake_room: Callable[[bool], Room] | None = None

    def __repr__(self) -> str:
        return f"<App {self.subject}>"

    @overload
    def task(  # type: ignore[overload-overlap]  # an async function is a function too
        self, function: Callable[_P, Coroutine[Any, Any, _R]], /, **options: Unpack[TaskOptions]
    ) -> AsyncTask[_P, _R]: ...

    @overload
    def task(self, function: Callable[_P, _R], /, **options: Unpack[TaskOptions]) -> PlainTask[_P, _R]: ...

    @overload
    def task(self, /, *, bind: Literal[False] = False, **options: Unpack[TaskOptions]) -> TaskDecorator: ...

    @overload
    def task(self, /, *, bind: Literal[True], **options: Unpack[TaskOptions]) -> BoundTaskDecorator: ...

    def task(self, function: Callable[..., object] | None = None, /, *, bind: bool = False, **options: Unpack[TaskOptions]) -> object:
        """Makes a function a `Task`. Each job of a plain one has a thread, and an async one runs on the worker's event loop.

        Arguments and results travel as JSON. With an annotation, they may also be dataclasses, models of pydantic, tuples, enums, dates,
        decimals and UUIDs. An exception fails the attempt, and a `PermanentError` the job. A job may run more than once.

        Args:
            function: The function, if this is used as ``@app.task``.
            bind: Gives the function its job as the first argument, for steps, questions and children. That is a `unibus.IncomingJob`,
                or in a plain function a `unibus.sync.IncomingJob`.
            name: The service of its jobs; by default the function's name, without its module.
            attempts: How often a job is tried; 5 by default. The `attempts` of a submission win over this and `retry_for`.
            retry_for: How long a job is tried. Alone, it allows as many attempts as fit into that time.
            backoff: The delay after the first failed attempt; 1 s by default. Later delays double up to one hour.
            time_limit: How long each run may take. Nothing can stop the thread of a plain function, so that keeps its slot until it ends.
            lease: How long a worker may be silent before another takes the job; 60 s by default.
            concurrency: How many of its jobs one worker runs at once; by default as many as the worker's limit.
            rate_limit: How many of its jobs all workers together may start, such as ``"10/m"``.
            tenant_concurrency: How many jobs of one tenant all workers together may run at once.
            tenant_rate: A `rate_limit` for each tenant.
            priority: Jobs with a higher one start first; 0 by default.
            tenant: The argument that names the customer for whom a job runs. Tenants take fair turns. Like `key` and `group`, it may be a
                function, which gets the arguments that it names: ``key=lambda order: f"order-{order}"``.
            key: The argument that makes a job unique. A second submission with its value returns the first job.
            group: The argument whose jobs run one at a time, in their order.
            tags: The arguments by which `unibus.Room.search_jobs` finds a job.
            debounce: Lets only the last of a burst of a group's jobs run, after this time of quiet.
            max_delay: How long a burst may put off its job; ten times the `debounce` by default.
            if_busy: If the group has an open job, ``"skip"`` returns that job, and ``"replace"`` takes its place unless it has started.
                With this or `debounce`, and without a `group`, the jobs with the same arguments are one.
            cron: A line such as ``"30 2 * * *"``. A worker stores this schedule at its start, and removes it once the task has none.
            zone: The time zone of `cron`; UTC by default.
            error_details: Stores the message of an exception, which all members of the queue can read, beside its class and place.
            park_at_once: See `unibus.Room.work`.
        """

        def define(function: Callable[..., object]) -> Task[..., Any]:
            if not callable(function):
                raise TypeError('a task needs a function, and takes its options by name, as in @app.task(name="email")')
            definition = TaskDefinition(function, read, is_bound=bind)
            if other := self._tasks.get(definition.name):
                raise ValueError(f"{self.subject} already has a task {other.name!r}, in {other.__module__}: give one of them a name=")
            return self._tasks.setdefault(definition.name, Task(self, definition))

        read = checked("a task", options, TaskOptions)
        return define if function is None else define(function)

    def run(self, *, concurrency: int = 16, metrics: str | None = None, drain: Duration = 60, only: Iterable[str] | None = None) -> None:
        """Works on the tasks until SIGTERM or Ctrl-C, as ``unibus work`` does. It waits for its node, and replaces a lost gateway.

        It logs to standard error, unless the program has set up `logging`. It sets up Django if ``DJANGO_SETTINGS_MODULE`` is set.

        Args:
            concurrency: How many jobs run at once, of all tasks together.
            metrics: An address such as ``127.0.0.1:9464``, at which Prometheus finds ``/metrics``.
            drain: How long running jobs get at the end. The queue then gets them back. A second Ctrl-C ends that time.
            only: The names of the tasks to run; by default all.
        """
        if running_loop():
            raise RuntimeError("an event loop runs here: write `await app.arun()`")
        _django.set_up()
        worker = self._worker(concurrency, metrics, drain, only)
        logging.basicConfig(level=logging.INFO, format="%(asctime)s %(levelname)s %(name)s: %(message)s")
        for name in "unibus", "unibus.gateway":
            logging.getLogger(name).disabled = False  # dictConfig, and so Django's LOGGING, disables all older loggers by default
        asyncio.run(worker.run(owns_process=True))

    async def arun(
        self, *, concurrency: int = 16, metrics: str | None = None, drain: Duration = 60, only: Iterable[str] | None = None
    ) -> None:
        """Works like `run`, on this event loop. Cancelling it drains too.

        If the program has its own handler for SIGTERM, as a web server does, the signal is left to that: cancel this task then.
        """
        await self._worker(concurrency, metrics, drain, only).run(owns_process=False)

    def job(self, id: str) -> TaskJob[Any]:
        """Finds a job by its id, or fails as ``job-not-found``. Its result has the type of its task, and is plain JSON without one."""
        return TaskJob(run_here(self._find(id, blocks=True)))

    async def ajob(self, id: str) -> AsyncTaskJob[Any]:
        """Finds a job like `job`, from any event loop."""
        return await self._find(id, blocks=False)

    def queue(self) -> sync.Room:
        """Returns the queue, for all that tasks have no method for, such as searches and the answers to questions."""
        return sync.Room(run_here(self._room(None, blocks=True)))

    async def aqueue(self) -> Room:
        """Returns the queue like `queue`, for any event loop. Outside a task, streams and services need `unibus.connect` instead."""
        return await self._room(None, blocks=False)

    def close(self) -> None:
        """Ends the connection of this process's submissions before the process does. A later use connects again."""
        self._late.wait()
        if link := self._links.pop(None, None):
            link._close()

    async def _find(self, id: str, *, blocks: bool) -> AsyncTaskJob[Any]:
        job = await (await self._room(None, blocks=blocks)).job(id)
        if job._service not in self._tasks:
            self._import_tasks()
        task = self._tasks.get(job._service)
        return AsyncTaskJob(job, task._definition.signature if task else TaskSignature(job._service, lambda: None, is_bound=False))

    async def _room(self, submission: Submission | None, *, blocks: bool) -> Room:
        if fake_room := self._fake_room:
            return fake_room(blocks)
        link = self._links.get(None) or self._links.setdefault(None, AppLink(self, self.subject, self._settings(_SUBMITTER_WAITS_SECONDS)))
        return await link.room(submission, blocks=blocks)

    def _settings(self, wait_for_node: float) -> Settings:
        """Reads the environment only now, since a program may load that after it has defined its app."""
        waits = wait_for_node if self._wait_for_node is None else self._wait_for_node
        return self._connect(wait_for_node=waits, restart_gateway=True)._settings

    def _use_profile(self, profile: str) -> None:
        self._connect = functools.partial(self._connect, profile=profile, identity=None)
        self.close()

    def _import_tasks(self) -> None:
        for module in self._include:
            importlib.import_module(module)

    def _choose(self, only: Iterable[str] | None) -> list[TaskDefinition]:
        names = list(self._tasks) if only is None else list(dict.fromkeys([only] if isinstance(only, str) else only))
        if unknown := [name for name in names if name not in self._tasks]:
            raise ValueError(f"{self.subject} has no task {unknown[0]!r}: it has {', '.join(self._tasks) or 'none'}")
        if not names:
            raise ValueError(f"there is no task of {self.subject} to run: import their modules, or list those in App(include=[...])")
        return [self._tasks[name]._definition for name in names]

    def _worker(self, concurrency: int, metrics: str | None, drain: Duration, only: Iterable[str] | None) -> Worker:
        self._import_tasks()
        return Worker(
            app=self,
            subject=self.subject,
            settings=self._settings(_WORKER_WAITS_SECONDS),
            tasks=self._choose(only),
            known=self._tasks,
            concurrency=count("concurrency", concurrency),
            metrics=metrics,
            drain=seconds("drain", drain),
        )

    if not TYPE_CHECKING:

        def __getattr__(self, name: str) -> object:
            raise _celery.missing("an app", name, _celery.APP)

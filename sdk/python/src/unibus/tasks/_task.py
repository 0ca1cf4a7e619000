"""A task, and the ways to submit it."""

from __future__ import annotations

import dataclasses
import functools
import math
from collections.abc import Coroutine, Iterable, Mapping
from typing import TYPE_CHECKING, Any, Generic, ParamSpec, Protocol, TypeVar, overload

from .. import _celery, _jobs, _wire, sync
from .._attempts import IncomingJob
from .._data import JobRequest
from .._errors import UnibusError
from .._failures import checking_arguments
from .._room import Room
from .._submissions import Submission
from ..sync._twins import run_here
from . import _django, _sqlalchemy
from ._children import AsyncTaskChild, AsyncTaskChildren, Parent, TaskChild, TaskChildren
from ._definition import TaskDefinition
from ._jobs import AsyncTaskJob, TaskJob
from ._late import LateJobs
from ._options import SubmitOptions, checked

if TYPE_CHECKING:
    from typing_extensions import Unpack

_P = ParamSpec("_P")
_R = TypeVar("_R")

_Arguments = Mapping[str, object] | JobRequest
_JOBS_IN_A_TIMEOUT = 1000


class TaskOwner(Protocol):
    """The app, as its tasks use it."""

    _timeout: float | None
    _late: LateJobs

    async def _room(self, submission: Submission | None, *, blocks: bool) -> Room: ...


class Submitter(Generic[_P, _R]):
    """A task with the options of some submissions, from `options`. Each method checks the arguments first, and raises `TypeError`."""

    def __init__(self, app: TaskOwner, definition: TaskDefinition, options: Mapping[str, Any]) -> None:
        self._app = app
        self._definition = definition
        self._options = options
        self._terms = {name: value for name, value in options.items() if name not in ("timeout", "step")}
        self._timeout: float | None = options.get("timeout", app._timeout)

    def options(self, **options: Unpack[SubmitOptions]) -> Submitter[_P, _R]:
        """Returns the task with options that replace its own. They are those of `unibus.Room.submit`, and two further ones.

        `key`, `group` and `tenant` are values here, and `tags` are added to those of the task. `None` turns an option of the task off.
        `timeout` bounds the submission itself, with its first connection. `step` names a spawn, in place of the task's name.
        """
        return Submitter(self._app, self._definition, {**self._options, **checked("a submission", options, SubmitOptions)})

    def submit(self, /, *args: _P.args, **kwargs: _P.kwargs) -> TaskJob[_R]:
        """Stores a job, and blocks until the queue has confirmed it. Async code awaits `asubmit`.

        After a failure or the time-out, `UnibusError.may_be_stored` says whether the job may exist. One with a key is safe to repeat.
        """
        return TaskJob(run_here(self._submit(self.request(*args, **kwargs), blocks=True)))

    async def asubmit(self, /, *args: _P.args, **kwargs: _P.kwargs) -> AsyncTaskJob[_R]:
        """Stores a job like `submit`, from any event loop."""
        return await self._submit(self.request(*args, **kwargs), blocks=False)

    def request(self, /, *args: _P.args, **kwargs: _P.kwargs) -> JobRequest:
        """Returns a job without storing it. In the list of `submit_all` or `spawn_all`, it has checked types and its own options."""
        return self._definition.request(self._definition.signature.bind(args, kwargs), self._terms)

    def submit_all(self, jobs: Iterable[_Arguments]) -> list[TaskJob[_R]]:
        """Stores many jobs with few writes, like `unibus.Room.submit_all`. Each is a dict of arguments, or comes from `request`.

        The time-out counts for each 1,000 jobs.
        """
        try:
            return [TaskJob(each) for each in run_here(self._submit_all(jobs, blocks=True))]
        except _jobs.BulkSubmitError as error:
            raise sync.BulkSubmitError._of(error, [TaskJob(each) for each in error.accepted]) from error.__cause__

    async def asubmit_all(self, jobs: Iterable[_Arguments]) -> list[AsyncTaskJob[_R]]:
        """Stores many jobs like `submit_all`, from any event loop."""
        return await self._submit_all(jobs, blocks=False)

    def submit_on_commit(self, /, *args: _P.args, **kwargs: _P.kwargs) -> None:
        """Submits when the transaction of Django's default database commits, or at once without one. See `CommitSubmitter`."""
        self.on_commit().submit(*args, **kwargs)

    def on_commit(self, session: object = None) -> CommitSubmitter[_P]:
        """Returns the task for a session of SQLAlchemy, which may be async or scoped, or for the alias of a database of Django."""
        return CommitSubmitter(self, session)

    @overload
    def spawn(self, job: sync.IncomingJob, /, *args: _P.args, **kwargs: _P.kwargs) -> TaskChild[_R]: ...

    @overload
    def spawn(self, job: IncomingJob, /, *args: _P.args, **kwargs: _P.kwargs) -> Coroutine[Any, Any, AsyncTaskChild[_R]]: ...

    def spawn(self, job: sync.IncomingJob | IncomingJob, /, *args: _P.args, **kwargs: _P.kwargs) -> object:
        """Starts a child of `job` once, like `unibus.IncomingJob.spawn`. An async task awaits it, and in a plain one it blocks.

        The spawn is named like the task. Give spawns of one task that overlap their own names, with ``options(step=...)``.
        A child is never debounced, skipped or replaced, since its parent needs it, and it cannot have a key.
        """

        async def spawn(parent: IncomingJob, kind: type[TaskChild[_R] | AsyncTaskChild[_R]]) -> object:
            [child] = await parent._spawn(self._step, [("", request)])
            return kind(child, Parent(parent, self._definition.signature))

        with checking_arguments():
            self._require_job(job)
            request = self._as_child(self.request(*args, **kwargs))
        return spawn(job, AsyncTaskChild) if isinstance(job, IncomingJob) else run_here(spawn(job._twin, TaskChild))

    @overload
    def spawn_all(self, job: sync.IncomingJob, children: Iterable[_Arguments] | Mapping[str, _Arguments]) -> TaskChildren[_R]: ...

    @overload
    def spawn_all(
        self, job: IncomingJob, children: Iterable[_Arguments] | Mapping[str, _Arguments]
    ) -> Coroutine[Any, Any, AsyncTaskChildren[_R]]: ...

    def spawn_all(self, job: sync.IncomingJob | IncomingJob, children: Iterable[_Arguments] | Mapping[str, _Arguments]) -> object:
        """Starts many children like `spawn` and `unibus.IncomingJob.spawn_all`. Each is a dict of arguments, or comes from `request`."""

        async def spawn(parent: IncomingJob, kind: type[TaskChildren[_R] | AsyncTaskChildren[_R]]) -> object:
            return kind(await parent.spawn_all(self._step, requests), Parent(parent, self._definition.signature))

        keyed = list(children.items() if isinstance(children, Mapping) else enumerate(children))
        with checking_arguments():
            self._require_job(job)
            requests = {str(key): self._as_child(self._request_of(each)) for key, each in keyed}
        return spawn(job, AsyncTaskChildren) if isinstance(job, IncomingJob) else run_here(spawn(job._twin, TaskChildren))

    @property
    def _step(self) -> str:
        return self._options.get("step") or self._definition.name

    def _require_job(self, job: object) -> None:
        if not isinstance(job, IncomingJob | sync.IncomingJob):
            raise TypeError(f"a spawn of {self._definition.name}() needs the running job first, which a task with bind=True gets")

    def _as_child(self, request: JobRequest) -> JobRequest:
        if request.key is not None:
            name = self._definition.name
            raise TypeError(f"a child cannot have the key of {name}(): write {name}.options(key=None).spawn(...), or submit it in a step")
        if request.debounce is None and request.if_busy is None:
            return request
        return dataclasses.replace(request, debounce=None, max_delay=None, if_busy=None)

    def _request_of(self, arguments: _Arguments) -> JobRequest:
        name = self._definition.name
        if isinstance(arguments, Mapping):
            return self._definition.request(self._definition.signature.bind((), arguments), self._terms)
        if not isinstance(arguments, JobRequest) or arguments.service != name:
            raise TypeError(f"each job of {name}() must be a dict of its arguments, or come from {name}.request(...)")
        return arguments

    def _typed(self, job: _jobs.Job) -> AsyncTaskJob[_R]:
        return AsyncTaskJob(job, self._definition.signature)

    async def _submit(self, request: JobRequest, *, blocks: bool) -> AsyncTaskJob[_R]:
        submission = Submission(self._timeout)
        return self._typed(await (await self._app._room(submission, blocks=blocks))._submit(request, submission))

    async def _submit_all(self, jobs: Iterable[_Arguments], *, blocks: bool) -> list[AsyncTaskJob[_R]]:
        if not (requests := [self._request_of(each) for each in jobs]):
            return []
        if len(requests) > 1 and self._options.get("key") is not None:
            raise TypeError("all these jobs would have one key, so only the first would run: give each its own in a request(...)")
        submission = Submission(self._timeout and self._timeout * math.ceil(len(requests) / _JOBS_IN_A_TIMEOUT))
        room = await self._app._room(submission, blocks=blocks)
        try:
            return [self._typed(each) for each in await room._submit_all(requests, submission)]
        except _jobs.BulkSubmitError as error:
            error.accepted = [self._typed(each) for each in error.accepted]
            raise

    if not TYPE_CHECKING:

        def __getattr__(self, name: str) -> object:
            task = vars(self).get("_definition")
            raise _celery.missing("a task", name, _celery.TASK, task.name if task else "")


class CommitSubmitter(Generic[_P]):
    """Submits a task after a commit, so that its job finds what the transaction has written. A rollback, also of a savepoint, drops it.

    During an outage, the process keeps up to 10,000 such jobs, and submits them afterwards. Any other error of the submission is raised
    by the commit, which stands. The end of the process loses what it has not stored, so write a job that must not be lost into an outbox.
    """

    def __init__(self, task: Submitter[_P, Any], session: object) -> None:
        self._task = task
        self._session = session

    def submit(self, /, *args: _P.args, **kwargs: _P.kwargs) -> None:
        """Takes the arguments as they are now, and returns at once. The commit then waits for the submission."""
        request = self._task.request(*args, **kwargs)
        _wire.job_options(request)  # refuses wrong options while the transaction can still fail

        async def submit(blocks: bool) -> None:
            await self._task._app._late.submit(request, lambda job, blocks: self._task._submit(job, blocks=blocks), blocks=blocks)

        if self._session is None or isinstance(self._session, str):
            _django.on_commit(self._session, lambda: run_here(submit(True)))
        else:
            _sqlalchemy.on_commit(self._session, submit)


class Task(Submitter[_P, _R]):
    """A function that `App.task` has made a task. Calling it just calls the function."""

    def __init__(self, app: TaskOwner, definition: TaskDefinition) -> None:
        super().__init__(app, definition, {})
        self.name: str = definition.name
        """The service of its jobs."""
        functools.update_wrapper(self, definition.function, updated=())

    def __repr__(self) -> str:
        return f"<Task {self.name}>"

    def __call__(self, /, *args: Any, **kwargs: Any) -> Any:
        """Calls the function here and now, without a job or a retry."""
        return self._definition.function(*args, **kwargs)

    def job(self, id: str) -> TaskJob[_R]:
        """Finds a job of this task by its id, or fails as ``job-not-found``."""
        return TaskJob(run_here(self._find(id, blocks=True)))

    async def ajob(self, id: str) -> AsyncTaskJob[_R]:
        """Finds a job like `job`, from any event loop."""
        return await self._find(id, blocks=False)

    async def _find(self, id: str, *, blocks: bool) -> AsyncTaskJob[_R]:
        job = await (await self._app._room(None, blocks=blocks)).job(id)
        if job._service != self.name:
            raise UnibusError("job-not-found", f"the job {job.id} is not one of {self.name}(): find it with app.job(id)")
        return self._typed(job)

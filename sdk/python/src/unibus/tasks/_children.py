"""The children that a task has become, whose results have the type that its function returns."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any, Generic, Literal, TypeVar, overload

from .._attempts import IncomingJob
from .._data import ChildJob
from .._durations import Duration, seconds
from .._errors import CallError
from ..sync._twins import run_here
from ._signature import TaskSignature

_R = TypeVar("_R")


class Parent:
    """The job that has spawned children of one task. Its coroutines block if the job's handler does."""

    def __init__(self, job: IncomingJob, signature: TaskSignature) -> None:
        self._job = job
        self._signature = signature

    async def results(self, children: Sequence[ChildJob], timeout: Duration | None, return_exceptions: bool = False) -> list[Any]:
        limit = None if timeout is None else seconds("timeout", timeout)
        outcomes = await self._job.join(children, timeout=limit, return_exceptions=return_exceptions)
        return [each if isinstance(each, CallError) else self._signature.decode_result(each) for each in outcomes]


class _Child(ChildJob):
    _parent: Parent

    def __init__(self, child: ChildJob, parent: Parent) -> None:
        super().__init__(name=child.name, id=child.id)
        vars(self)["_parent"] = parent  # a child is frozen


class TaskChild(_Child, Generic[_R]):
    """A child of a plain task. `unibus.sync.IncomingJob.join` takes it too."""

    def result(self, *, timeout: Duration | None = None) -> _R:
        """Joins the child, and returns what its task has returned. Its failure is raised as a `PermanentError`."""
        value: _R = run_here(self._parent.results([self], timeout))[0]
        return value


class AsyncTaskChild(_Child, Generic[_R]):
    """A child of an async task. `unibus.IncomingJob.join` takes it too."""

    async def result(self, *, timeout: Duration | None = None) -> _R:
        """Joins the child, and returns what its task has returned. Its failure is raised as a `PermanentError`."""
        value: _R = (await self._parent.results([self], timeout))[0]
        return value


class TaskChildren(list[TaskChild[_R]]):
    """The children of one `Submitter.spawn_all` in a plain task."""

    def __init__(self, children: Iterable[ChildJob], parent: Parent) -> None:
        super().__init__(TaskChild(each, parent) for each in children)
        self._parent = parent

    @overload
    def results(self, *, timeout: Duration | None = None, return_exceptions: Literal[False] = False) -> list[_R]: ...

    @overload
    def results(self, *, timeout: Duration | None = None, return_exceptions: bool) -> list[_R | CallError]: ...

    def results(self, *, timeout: Duration | None = None, return_exceptions: bool = False) -> list[Any]:
        """Joins all children like `unibus.IncomingJob.join`, and returns what their task has returned, in their order."""
        return run_here(self._parent.results(self, timeout, return_exceptions))


class AsyncTaskChildren(list[AsyncTaskChild[_R]]):
    """The children of one `Submitter.spawn_all` in an async task."""

    def __init__(self, children: Iterable[ChildJob], parent: Parent) -> None:
        super().__init__(AsyncTaskChild(each, parent) for each in children)
        self._parent = parent

    @overload
    async def results(self, *, timeout: Duration | None = None, return_exceptions: Literal[False] = False) -> list[_R]: ...

    @overload
    async def results(self, *, timeout: Duration | None = None, return_exceptions: bool) -> list[_R | CallError]: ...

    async def results(self, *, timeout: Duration | None = None, return_exceptions: bool = False) -> list[Any]:
        """Joins all children like `unibus.IncomingJob.join`, and returns what their task has returned, in their order."""
        return await self._parent.results(self, timeout, return_exceptions)

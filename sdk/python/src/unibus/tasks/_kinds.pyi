# Tells a type checker what `App.task` makes of each kind of function. At run time, each is a plain `Task`.

from collections.abc import Callable, Coroutine
from typing import Any, Concatenate, ParamSpec, Protocol, TypeVar, overload

from .. import sync
from .._attempts import IncomingJob
from ._task import Task

_P = ParamSpec("_P")
_R = TypeVar("_R")

class PlainTask(Task[_P, _R]):
    def __call__(self, /, *args: _P.args, **kwargs: _P.kwargs) -> _R: ...

class AsyncTask(Task[_P, _R]):
    async def __call__(self, /, *args: _P.args, **kwargs: _P.kwargs) -> _R: ...

class BoundTask(Task[_P, _R]):
    def __call__(self, job: sync.IncomingJob, /, *args: _P.args, **kwargs: _P.kwargs) -> _R: ...

class AsyncBoundTask(Task[_P, _R]):
    async def __call__(self, job: IncomingJob, /, *args: _P.args, **kwargs: _P.kwargs) -> _R: ...

class TaskDecorator(Protocol):
    @overload
    def __call__(self, function: Callable[_P, Coroutine[Any, Any, _R]], /) -> AsyncTask[_P, _R]: ...  # type: ignore[overload-overlap]
    @overload
    def __call__(self, function: Callable[_P, _R], /) -> PlainTask[_P, _R]: ...

class BoundTaskDecorator(Protocol):
    @overload
    def __call__(self, function: Callable[Concatenate[IncomingJob, _P], Coroutine[Any, Any, _R]], /) -> AsyncBoundTask[_P, _R]: ...
    @overload
    def __call__(self, function: Callable[Concatenate[sync.IncomingJob, _P], _R], /) -> BoundTask[_P, _R]: ...

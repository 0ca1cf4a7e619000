"""Derives blocking methods from asynchronous ones, with their parameters, types and documentation."""

from __future__ import annotations

import contextlib
import functools
from collections.abc import Awaitable, Callable, Coroutine
from typing import Any, Concatenate, Generic, ParamSpec, TypeVar

from .._exchange import Home
from ._waits import Cancellation, this_thread, wait_on

_P = ParamSpec("_P")
_A = TypeVar("_A")
_R = TypeVar("_R")
_S = TypeVar("_S")


def run_here(coroutine: Coroutine[Any, Any, _R]) -> _R:
    """Runs a coroutine that blocks where it would suspend. So hooks, steps and generators run on the thread that gave them."""
    with contextlib.closing(coroutine):
        try:
            coroutine.send(None)
        except StopIteration as end:
            result: _R = end.value
            return result
    raise TypeError("blocking code cannot await: give a function that is not declared with `async def`")


class _Twinned(Generic[_A]):
    """A blocking object, whose asynchronous twin does the work. By default the twin runs on the calling thread."""

    _twin: _A

    def _run(self, work: Callable[[], Coroutine[Any, Any, _R]]) -> _R:
        return run_here(work())


class _LoopBound(_Twinned[_A]):
    """A blocking object whose twin has state on an event loop, and runs there."""

    def __init__(self, twin: _A, home: Home) -> None:
        self._twin = twin
        self._home = home

    def _run(self, work: Callable[[], Awaitable[_R]]) -> _R:
        if self._home.forked:
            raise RuntimeError("a stream, service or call belongs to the process that made it: make another after the fork")
        return wait_on(self._home.loop, work, self._interruption())

    def _interruption(self) -> Cancellation | None:
        return this_thread.pending_cancellation()

    def _end(self, work: Callable[[], Awaitable[None]]) -> None:
        """Closes the twin, also in a cancelled handler. A forked child leaves it to its parent."""
        if not self._home.forked:
            wait_on(self._home.loop, work)


class _HandlerBound(_LoopBound[_A]):
    """Raises `CancelledError` at each use after its handler's cancellation, on any thread."""

    def __init__(self, twin: _A, cancellation: Cancellation, home: Home | None = None) -> None:
        super().__init__(twin, home or Home())
        self._cancellation = cancellation

    def _interruption(self) -> Cancellation:
        return self._cancellation


def blocking(method: Callable[Concatenate[_A, _P], Coroutine[Any, Any, _R]]) -> Callable[Concatenate[_Twinned[Any], _P], _R]:
    @functools.wraps(method)
    def derived(self: _Twinned[Any], /, *args: _P.args, **kwargs: _P.kwargs) -> _R:
        bound: Callable[_P, Coroutine[Any, Any, _R]] = getattr(self._twin, method.__name__)  # a fake overrides some
        return self._run(lambda: bound(*args, **kwargs))

    return derived


def forwarded(method: Callable[Concatenate[_A, _P], _R]) -> Callable[Concatenate[_Twinned[Any], _P], _R]:
    @functools.wraps(method)
    def derived(self: _Twinned[Any], /, *args: _P.args, **kwargs: _P.kwargs) -> _R:
        return method(self._twin, *args, **kwargs)

    return derived


def converted(function: Callable[_P, _R], convert: Callable[[_R], _S]) -> Callable[_P, _S]:
    @functools.wraps(function)
    def derived(*args: _P.args, **kwargs: _P.kwargs) -> _S:
        return convert(function(*args, **kwargs))

    return derived

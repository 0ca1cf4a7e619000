"""Makes context managers that any error can pass."""

from __future__ import annotations

import functools
from collections.abc import Callable, Generator
from contextlib import AbstractContextManager
from types import TracebackType
from typing import ParamSpec

_P = ParamSpec("_P")


class _Surrounding(AbstractContextManager[None]):
    def __init__(self, generator: Generator[None, None, None]) -> None:
        self._generator = generator

    def __enter__(self) -> None:
        next(self._generator)

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None) -> bool:
        if error is None:
            next(self._generator, None)
            return False
        try:
            self._generator.throw(error)
        except BaseException as raised:
            is_wrapped = isinstance(error, StopIteration) and raised.__cause__ is error  # as by each generator
            if raised is error or is_wrapped:
                BaseException.with_traceback(error, traceback)
                return False
            if not isinstance(raised, StopIteration):
                raise
        return True


def context_manager(function: Callable[_P, Generator[None, None, None]]) -> Callable[_P, AbstractContextManager[None]]:
    """Replaces `contextlib.contextmanager` around a program's code. That assigns to an error, which a frozen dataclass refuses."""

    @functools.wraps(function)
    def make(*args: _P.args, **kwargs: _P.kwargs) -> AbstractContextManager[None]:
        return _Surrounding(function(*args, **kwargs))

    return make

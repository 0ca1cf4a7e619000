"""The function with which a tool asks a person, from a coroutine or from a thread."""

from __future__ import annotations

import asyncio
import dataclasses
import dis
import functools
import inspect
import sys
from collections.abc import Callable, Coroutine, Generator, Iterable
from types import FrameType
from typing import Any, NoReturn, ParamSpec

from .._data import JobAnswer
from .._exchange import running_loop
from .._failures import result_of
from ._tool_tries import ToolTry, current_try, running_try

_P = ParamSpec("_P")
_Asking = Coroutine[Any, Any, JobAnswer]


class _Watched(_Asking):
    """An approval whose call knows how far it has come."""

    def __init__(self, asking: _Asking, call: ToolTry) -> None:
        self._asking = asking
        self._open = call.open_approvals
        self._open[self] = False

    def send(self, value: None) -> Any:
        self._open[self] = True
        try:
            return self._asking.send(value)
        except BaseException:
            self._open.pop(self, None)
            raise

    def throw(self, *error: Any) -> Any:
        self._open.pop(self, None)
        return self._asking.throw(*error)

    def close(self) -> None:
        self._open.pop(self, None)
        self._asking.close()

    def __next__(self) -> Any:
        return self.send(None)

    def __await__(self) -> Any:
        return self


class _Given(JobAnswer, _Asking):
    """An answer for which a thread has waited. It may still be awaited, as with ``asyncio.run_coroutine_threadsafe``."""

    def send(self, value: None) -> NoReturn:
        raise StopIteration(JobAnswer(**dataclasses.asdict(self)))

    def throw(self, error: Any, *_: Any) -> NoReturn:
        raise error

    def close(self) -> None:
        pass

    def __await__(self) -> Generator[Any, None, JobAnswer]:
        yield from ()
        return JobAnswer(**dataclasses.asdict(self))


def _drops_result(caller: FrameType) -> bool:
    """Returns whether the call is a statement or a condition, so that nobody can await its result."""
    later = (each.opname for each in dis.get_instructions(caller.f_code) if each.offset > caller.f_lasti)
    return next(name for name in later if name != "EXTENDED_ARG").startswith(("POP_TOP", "POP_JUMP", "TO_BOOL", "UNARY_NOT"))


def _calls_directly(caller: FrameType) -> bool:
    """Compiled code has no frame, and may keep the result, as in ``waits.extend(map(approve, texts))``."""
    return "approve" in caller.f_code.co_names and not {"map", "starmap"}.intersection(caller.f_code.co_names)


def _acting_at_call(ask: Callable[_P, _Asking]) -> Callable[_P, _Asking]:
    """Lets a coroutine function block on a thread without a loop, and be watched elsewhere."""

    @functools.wraps(ask)
    def begin(*args: _P.args, **kwargs: _P.kwargs) -> _Asking:
        asking, call = ask(*args, **kwargs), running_try.get(None)
        if call is None:
            if running_loop() is None and _drops_result(sys._getframe(1)):
                asking.close()
                raise RuntimeError("approve() cannot find its tool from this thread: start the thread with asyncio.to_thread")
            return asking
        if running_loop() is None:
            return _Given(**dataclasses.asdict(result_of(call.threads.submit(asking))))
        if _calls_directly(sys._getframe(1)) and _drops_result(sys._getframe(1)):
            asking.close()
            call.refuse_dropped_approval()
        return _Watched(asking, call)

    # With this mark, `mock.patch` makes an `AsyncMock`.
    if sys.version_info >= (3, 12):
        return inspect.markcoroutinefunction(begin)
    vars(begin)["_is_coroutine"] = vars(asyncio.coroutines)["_is_coroutine"]
    return begin


@_acting_at_call
async def approve(text: str, *, allow: Iterable[str] | None = None, timeout: float | None = None) -> JobAnswer:
    """Asks a person inside a tool, and returns the approval. Otherwise it ends the tool with the `PermanentError` ``declined``.

    The tool's code before it runs again after the wait, so call it before the first effect. The arguments are those of `IncomingJob.ask`.

    On a thread without an event loop, as in a plain function that LangChain calls, it blocks until it has the answer. Elsewhere, await it.
    Otherwise the job fails as ``approval-not-awaited``: at once if the call visibly drops its result, or else when the tool ends.
    """
    call = current_try("approve")
    return await call.threads.on_loop(call.approve(text, allow, timeout))

"""Tells the failure of a handler from its cancellation, and words it for other members."""

from __future__ import annotations

import asyncio
import concurrent.futures
import contextlib
import sys
import traceback
from collections.abc import Iterator
from types import TracebackType
from typing import Any, TypeVar

from ._error_places import places_of
from ._errors import CallError, GatewayError, JobSleep, UnibusError

_T = TypeVar("_T")

_PART_LENGTH = 1000
_MESSAGE_LENGTH = 2048  # other members get no more
_WRONG_ARGUMENT = "_unibus_wrong_argument"

if sys.version_info >= (3, 11):
    handler_task = asyncio.create_task
else:

    class _CountingTask(asyncio.Task[Any]):
        _cancels = 0

        def cancel(self, msg: object = None) -> bool:
            self._cancels += 1
            return super().cancel(msg)

        def cancelling(self) -> int:
            return self._cancels

    handler_task = _CountingTask


def is_cancelling() -> bool:
    """Returns whether the current `handler_task` was cancelled. A `CancelledError` may also come from something that it has awaited."""
    task: Any = asyncio.current_task()
    return bool(task.cancelling())


def is_failure(error: BaseException) -> bool:
    """Returns whether an error is an outcome of some work. Not each is an `Exception`: a library in Rust raises its panic beside them."""
    return not isinstance(error, SystemExit | KeyboardInterrupt | GeneratorExit | asyncio.CancelledError | JobSleep)


def is_closing(error: BaseException) -> bool:
    """Returns whether Python closes the calling coroutine. A `GeneratorExit` that a program has raised comes from a deeper frame."""
    return isinstance(error, GeneratorExit) and not (error.__traceback__ and error.__traceback__.tb_next)


class _WrappedError(RuntimeError):
    """Carries an error that would end the event loop or a task, or that a future would refuse."""


def as_failure(error: BaseException) -> RuntimeError:
    failure = _WrappedError(f"the handler has raised {type(error).__name__}")
    failure.__cause__ = error
    return failure


def result_of(future: concurrent.futures.Future[_T]) -> _T:
    """Waits for a future. Its own `result` returns `None` if its error is false, as one with a length of 0 is."""
    if (error := future.exception()) is not None:
        raise error
    return future.result()


def exc_info_of(error: BaseException) -> tuple[type[BaseException], BaseException, TracebackType | None]:
    """Returns an error as a log takes it, which would leave out one that is false."""
    return type(error), error, _from_handler_on(error.__traceback__)


def _from_handler_on(stack: TracebackType | None) -> TracebackType | None:
    """Leaves out the frames through which this package has called the program."""
    entry = stack
    while entry and str(entry.tb_frame.f_globals.get("__name__")).startswith("unibus."):
        entry = entry.tb_next
    return entry or stack


def chosen_error(error: BaseException) -> CallError | None:
    """Returns the error that a handler has raised for its caller, also in a task group.

    The code of a call that the handler has made, such as ``busy``, would mislead its own caller.
    """
    if isinstance(error, CallError):
        return None if vars(error).get("_received", True) else error  # a subclass may have skipped the constructor
    if sys.version_info >= (3, 11) and isinstance(error, BaseExceptionGroup):  # noqa: F821
        members = [chosen_error(each) for each in error.exceptions]
        return members[0] if all(each is not None for each in members) else None
    return None


def members_of(error: BaseException) -> list[BaseException]:
    """Returns the errors in a group, or else the error itself."""
    if sys.version_info >= (3, 11) and isinstance(error, BaseExceptionGroup):  # noqa: F821
        return [member for each in error.exceptions for member in members_of(each)]
    return [error]


def causes_of(error: BaseException) -> list[BaseException]:
    """Returns an error with all that have led to it. A step that fails during an `except` has not failed because of that."""
    found = {id(error): error}
    left = [error]
    while left:
        last = left.pop()
        for each in (*members_of(last), last.__cause__):
            if each is not None and id(each) not in found:
                found[id(each)] = each
                left.append(each)
    return list(found.values())


@contextlib.contextmanager
def checking_arguments() -> Iterator[None]:
    """Marks the errors with which a method of a job refuses its arguments. They keep their classes, which programs may catch."""
    try:
        yield
    except (TypeError, ValueError) as error:
        vars(error)[_WRONG_ARGUMENT] = True
        raise


def is_wrong_argument(error: BaseException) -> bool:
    """Returns whether unibus has refused an argument, as it would in each further attempt."""
    if sys.version_info >= (3, 11) and isinstance(error, BaseExceptionGroup):  # noqa: F821
        return is_wrong_argument(error.exceptions[0])
    return _WRONG_ARGUMENT in vars(error) or (type(error) is UnibusError and error.code in ("invalid-params", "line-too-long"))


def is_refused_at_exit(error: BaseException) -> bool:
    """Returns whether Python has refused a thread or the work of a pool, as it does in `atexit`."""
    return isinstance(error, RuntimeError) and "interpreter shutdown" in text_of(error)


def shortened(text: str, length: int = _MESSAGE_LENGTH) -> str:
    """Returns a beginning that can be sent. UTF-8 cannot hold a lone surrogate, as the name of a file may have."""
    return text[:length].encode(errors="replace").decode()


def with_advice(text: str, advice: str) -> str:
    """Returns a text that can be sent, and that ends with the whole advice, if any, on a line of its own."""
    if not advice:
        return shortened(text)
    space = _MESSAGE_LENGTH - len(advice.encode()) - 1
    return f"{shortened(text).encode()[:space].decode(errors='ignore')}\n{advice}"


def text_of(error: BaseException) -> str:
    """Returns the class and the text of an error, or only the class if its ``__str__`` fails."""
    try:
        return f"{type(error).__name__}: {error}"
    except BaseException:
        return type(error).__name__


def describe(error: BaseException, *, details: bool, places: bool) -> str:
    """Words an error that the handler has not chosen. Its text may hold secrets, so without `details` others learn only its class."""
    error = members_of(error)[0]
    if isinstance(error, _WrappedError) and error.__cause__ is not None:
        error = error.__cause__
    try:
        return _details_of(error) if details else "\n  at ".join([_summary_of(error), *(places_of(error) if places else ())])
    except BaseException:  # of the error's own code
        return type(error).__name__


def _details_of(error: BaseException) -> str:
    message = "".join(traceback.format_exception_only(error)).strip()[:_PART_LENGTH]
    stack = "".join(traceback.format_tb(_from_handler_on(error.__traceback__), -5)).rstrip()
    end = stack if len(stack) <= _PART_LENGTH else stack[-_PART_LENGTH:].partition("\n")[2]
    return f"{message}\n{end}"


def _summary_of(error: BaseException) -> str:
    if isinstance(error, CallError) and error._received:
        return f"the handler has failed with a call that ended as {error.code}"
    if isinstance(error, UnibusError):
        return f"the handler has failed with {error.code}" + (
            "" if error.status or isinstance(error, GatewayError) else f": {error.message}"
        )
    return text_of(error) if is_wrong_argument(error) else type(error).__name__

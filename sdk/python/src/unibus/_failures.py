"""Tells the failure of a handler from its cancellation, and words it for other members."""

from __future__ import annotations

import asyncio
import contextlib
import sys
import traceback
from collections.abc import Iterator
from typing import Any

from ._errors import CallError, GatewayError, UnibusError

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


def chosen_error(error: BaseException) -> CallError | None:
    """Returns the error that a handler has raised for its caller, also in a task group.

    The code of a call that the handler has made, such as ``busy``, would mislead its own caller.
    """
    if isinstance(error, CallError):
        return None if error._received else error
    if sys.version_info >= (3, 11) and isinstance(error, BaseExceptionGroup):  # noqa: F821
        members = [chosen_error(each) for each in error.exceptions]
        return members[0] if all(members) else None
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
    return hasattr(error, _WRONG_ARGUMENT) or (type(error) is UnibusError and error.code == "invalid-params")


def is_refused_at_exit(error: BaseException) -> bool:
    """Returns whether Python has refused a thread or the work of a pool, as it does in `atexit`."""
    return isinstance(error, RuntimeError) and "interpreter shutdown" in str(error)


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
    except Exception:
        return type(error).__name__


def describe(error: BaseException, details: bool) -> str:
    """The text of a foreign exception may hold secrets, so without `details` others learn only its class."""
    if sys.version_info >= (3, 11) and isinstance(error, BaseExceptionGroup):  # noqa: F821
        return describe(error.exceptions[0], details)
    if details:
        message = "".join(traceback.format_exception_only(error)).strip()[:_PART_LENGTH]
        stack = "".join(traceback.format_tb(error.__traceback__, -5)).rstrip()
        end = stack if len(stack) <= _PART_LENGTH else stack[-_PART_LENGTH:].partition("\n")[2]
        return f"{message}\n{end}"
    if isinstance(error, CallError) and error._received:
        return f"the handler has failed with a call that ended as {error.code}"
    if isinstance(error, UnibusError):
        return f"the handler has failed with {error.code}" + (
            "" if error.status or isinstance(error, GatewayError) else f": {error.message}"
        )
    return text_of(error) if is_wrong_argument(error) else type(error).__name__

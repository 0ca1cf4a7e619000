"""Makes the stored error of a step anew. If that cannot serve the handler, the job is stuck, whoever catches the error."""

from __future__ import annotations

import asyncio
import contextlib
import functools
import threading

from ._errors import CallError, JobSleep
from ._exchange import running_loop
from ._run_order import RunOrder
from ._stored_errors import UnrestorableError, thaw

_LOOP_SECONDS = 5.0  # for the event loop to take the report of a thread


def replayed_error(order: RunOrder, step: str, text: str) -> BaseException:
    try:
        return thaw(text, functools.partial(_on_missing, asyncio.get_running_loop(), order, step))
    except UnrestorableError as error:
        return _stick(order, f"a replay cannot restore the error of {step!r}: {error}")


def _on_missing(loop: asyncio.AbstractEventLoop, order: RunOrder, step: str, problem: str) -> BaseException:
    """Called on any thread, also while a log words the error of a handler that has ended."""

    def report() -> None:
        _stick(order, reason)
        is_reported.set()

    reason, is_reported = f"a replay lacks a part of the error of {step!r}: {problem}", threading.Event()
    if order.has_ended and not order.operations.all:
        return AttributeError(reason)
    if running_loop() is loop:
        return _stick(order, reason)
    with contextlib.suppress(RuntimeError):  # the loop is closed
        loop.call_soon_threadsafe(report)
        is_reported.wait(_LOOP_SECONDS)
    return _refusal(order, reason)


def _stick(order: RunOrder, reason: str) -> BaseException:
    order.stick(reason)
    return _refusal(order, reason)


def _refusal(order: RunOrder, reason: str) -> BaseException:
    return JobSleep() if order.asleep else CallError("replay-diverged", reason)

"""Lets the threads of a blocking handler take part in its run."""

from __future__ import annotations

import asyncio
import concurrent.futures
import contextlib
import functools
import logging
import queue
import threading
import time
from collections.abc import Awaitable, Callable, Coroutine
from typing import Any, TypeVar

from .._data import Content
from .._errors import PermanentError
from .._failures import is_failure, result_of
from .._operations import Ended, OperationKind, RunOperation, stored_name
from .._refusals import PAUSE_SECONDS
from .._step_tries import FailedTry, StepTries
from .._step_values import StepBody, StepOptions, call_work
from .._steps import StepRun
from ._twins import _HandlerBound, run_here
from ._waits import Cancellation, start_thread, this_thread

_log = logging.getLogger("unibus")

_T = TypeVar("_T")


@functools.lru_cache(1000)
def _warn_of_other_thread(service: str) -> None:
    _log.warning(
        "the handler of %r runs a step on another thread during one of its own: if it is a part of that step, call it through "
        "contextvars.copy_context().run or use its name only once in the job, or a replay will skip a later use",
        service,
    )


class _ThreadStep:
    """Stands on the event loop for a step whose body runs on a thread."""

    def __init__(self, step: Callable[[StepBody], Coroutine[Any, Any, object]], loop: asyncio.AbstractEventLoop) -> None:
        self._step = step
        self._started: asyncio.Future[RunOperation | None] = loop.create_future()
        self._worked: asyncio.Future[Ended[object] | BaseException] = loop.create_future()

    async def start(self) -> RunOperation | None:
        """Returns nothing if the step has its outcome without its body."""
        self._task = asyncio.create_task(self._step(self._body), name="unibus step")
        self._task.add_done_callback(self._on_done)
        return await self._started

    def report(self, outcome: Ended[object] | BaseException) -> None:
        if not self._worked.done():
            self._worked.set_result(outcome)

    async def end(self, outcome: Ended[object] | BaseException) -> object:
        self.report(outcome)
        return await self._task

    async def _body(self, operation: RunOperation) -> object:
        if not self._started.done():
            self._started.set_result(operation)
        if isinstance(outcome := await self._worked, Ended):
            return outcome.value
        raise outcome

    def _on_done(self, task: asyncio.Task[object]) -> None:
        if not task.cancelled():
            task.exception()  # the thread may have gone
        if not self._started.done():
            self._started.set_result(None)


class BlockingSteps(_HandlerBound[StepRun]):
    def __init__(self, twin: StepRun, cancellation: Cancellation) -> None:
        super().__init__(twin, cancellation)
        twin.is_blocking = True
        self.failures = twin.failures
        self.cut_pairs = twin.cut_pairs
        self._own: list[RunOperation] = []
        """The running steps of the handler's own thread, the innermost last."""

    @property
    def asleep(self) -> bool:
        return self._twin.asleep

    @property
    def asks_in_turn(self) -> bool:
        return self._twin.asks_in_turn

    def log_late(self, name: str) -> None:
        self._twin.log_late(name)

    def emitting_step(self) -> RunOperation | None:
        """A thread outside all steps, such as that of a callback for tokens, emits for the step of the handler's thread."""
        return self._twin.emitting_step() or next(iter(self._own[-1:]), None)

    async def pace_refusal(self, *, begins_operation: bool) -> None:
        if self._twin.count_refusal(begins_operation=begins_operation):
            with contextlib.suppress(RuntimeError):  # the loop is closed
                self._home.loop.call_soon_threadsafe(self._twin.give_up_handler)
            time.sleep(PAUSE_SECONDS)  # noqa: ASYNC251 - this is the caller's own thread

    async def step(self, name: str, body: StepBody, options: StepOptions) -> object:
        step = _ThreadStep(functools.partial(self._twin.step, name, options=options, is_loose=self._is_loose()), self._home.loop)
        try:
            operation = self._run(step.start)
            outcome = await self._perform(operation, body) if operation else Ended(None)
        except BaseException:  # one such as SystemExit must not reach the loop
            with contextlib.suppress(RuntimeError):  # the loop is closed
                self._home.loop.call_soon_threadsafe(step.report, asyncio.CancelledError())
            raise
        return self._run(lambda: step.end(outcome))

    async def wait(self, name: str, kind: OperationKind, poll: Callable[[str], Awaitable[Ended[_T] | None]]) -> _T:
        return self._run(functools.partial(self._twin.wait, name, kind, poll, is_loose=self._is_loose()))

    async def end_try(self, step: RunOperation, tries: StepTries, error: BaseException | None) -> None:
        self._run(lambda: self._twin.end_try(step, tries, error))

    async def pause(self, name: str, failed: FailedTry, options: StepOptions) -> None:
        self._run(functools.partial(self._twin.pause, name, failed, options, is_loose=self._is_loose()))

    async def name_of_join(self, children: list[str]) -> str:
        return self._run(lambda: self._twin.name_of_join(children))

    async def withdraw(self, name: str) -> bool:
        return self._run(lambda: self._twin.withdraw(name))

    async def call_within(self, step: RunOperation, work: Callable[[], object], seconds: float) -> Ended[object] | None:
        def call(handler: Cancellation | None) -> None:
            this_thread.handler = handler
            try:
                outcome.set_result(run_here(call_work(step, work)))
            except BaseException as error:
                outcome.set_exception(error)
            ended.put(None)

        outcome: concurrent.futures.Future[object] = concurrent.futures.Future()
        ended: queue.SimpleQueue[None] = queue.SimpleQueue()
        if not start_thread(f"unibus {step.stored}", call, this_thread.handler):
            call(this_thread.handler)  # the grace of the closing bus limits it
        with self._cancellation.interrupting(ended), contextlib.suppress(queue.Empty):
            ended.get(timeout=min(seconds, threading.TIMEOUT_MAX))
        if outcome.done():
            return Ended(result_of(outcome))
        self._run(lambda: self._twin.seal(step))
        return None

    async def find_step(self, name: str) -> Content | None:
        return self._run(lambda: self._twin.find_step(name))

    async def store_step(self, name: str, value: Content) -> Content:
        return self._run(lambda: self._twin.store_step(name, value))

    async def end_work(self, step: RunOperation) -> str:
        return self._run(lambda: self._twin.end_work(step)) if step.has_operations_inside else ""

    async def skip_inner(self, step: RunOperation, note: str) -> None:
        self._run(lambda: self._twin.skip_inner(step, note))

    async def owe_undo(self, step: RunOperation) -> None:
        self._run(lambda: self._twin.owe_undo(step))

    async def settle_undo(self, step: RunOperation) -> None:
        self._run(lambda: self._twin.settle_undo(step))

    def _is_loose(self) -> bool:
        return this_thread.handler is not self._cancellation

    async def _perform(self, operation: RunOperation, body: StepBody) -> Ended[object] | BaseException:
        try:
            if not operation.is_loose:
                self._own.append(operation)
            elif not operation.outer and (during := list(self._own)):
                await self._check_other_thread(operation, during)
            with operation.enclosing():
                return Ended(await body(operation))
        except BaseException as error:
            if not is_failure(error) or self._twin.host.is_stopping():  # nothing is handed over any more
                raise
            if error is self.failures.fatal and operation.is_loose:  # it may be a part of the handler's own steps
                self.failures.spoiled.update(self._own)
            return error
        finally:
            if not operation.is_loose:
                self._own.remove(operation)

    async def _check_other_thread(self, operation: RunOperation, during: list[RunOperation]) -> None:
        """Warns of a step that may be inside those of the handler. During a repeated one, its stored value may be of an earlier use."""
        _warn_of_other_thread(self._twin.service)
        repeated = next((step for step in reversed(during) if step.stored != stored_name(step.name, 1)), None)
        if repeated and await self.find_step(repeated.stored) is None and await self.find_step(operation.stored) is not None:
            raise PermanentError(
                "step-overlap",
                f"the step {operation.name!r} runs on another thread during the repeated step {repeated.name!r}, "
                "so its stored value may be that of an earlier use: give each use of both its own name",
            )

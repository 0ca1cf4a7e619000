"""Runs blocking handlers in threads."""

from __future__ import annotations

import asyncio
import builtins
import concurrent.futures
import contextlib
import functools
import inspect
import logging
from collections.abc import Awaitable, Callable, Generator, Iterable, Iterator, Mapping, Sequence
from typing import Any, Literal, TypeVar, overload

from .. import _attempts, _services, _typed, _wire
from .._chunks import Chunks
from .._data import ChildJob, Content, Instance, JobAnswer, JobPayload, JobResult, JobSignal, Payload
from .._errors import CallError, UnibusError
from .._exchange import Home
from .._failures import as_failure, exc_info_of, result_of
from .._handler_slot import current_slot
from .._hooks import NO_SCOPE, Scope, ScopedHandler
from .._operations import RunOperation
from .._step_values import call_blocking
from .._steps import StepRun
from ._steps import BlockingSteps
from ._twins import _HandlerBound, _Twinned, blocking, run_here
from ._waits import Cancellation, CancelledError, start_thread, this_thread

_log = logging.getLogger("unibus")

_T = TypeVar("_T")


class _Cancellable:
    _cancellation: Cancellation

    @property
    def cancelled(self) -> bool:
        """True if nobody wants the outcome any more. The handler should end then. What it returns is dropped."""
        return self._cancellation.notice()

    def wait_cancelled(self, timeout: float | None = None) -> bool:
        """Waits at most `timeout` seconds for a cancellation, and returns `cancelled`. Use it in place of ``time.sleep``."""
        return self._cancellation.notice(timeout)


class IncomingCall(_HandlerBound[_services.IncomingCall], _Cancellable):
    """A call as its blocking handler gets it. ``for`` gives the caller's parts as they come."""

    def __init__(self, twin: _services.IncomingCall, cancellation: Cancellation) -> None:
        super().__init__(twin, cancellation)
        self.service: str = twin.service
        self.caller: Instance = twin.caller
        self.headers: Mapping[str, str] = twin.headers

    @property
    def time_left(self) -> float | None:
        """The seconds until the caller's deadline, if it has one."""
        return self._twin.time_left

    def __iter__(self) -> Iterator[Content]:
        return self

    def __next__(self) -> Content:
        try:
            return self._run(self._twin.__anext__)
        except StopAsyncIteration:
            raise StopIteration from None

    read = blocking(_services.IncomingCall.read)
    text = blocking(_services.IncomingCall.text)
    json = blocking(_services.IncomingCall.json)
    send = blocking(_services.IncomingCall.send)
    finish = blocking(_services.IncomingCall.finish)


class _BlockingAttempt(_HandlerBound[_attempts.Attempt]):
    def __init__(self, twin: _attempts.Attempt, cancellation: Cancellation) -> None:
        super().__init__(twin, cancellation)
        assert isinstance(twin.run, StepRun)
        self.run = BlockingSteps(twin.run, cancellation)
        self.flows = twin.flows
        self.turns = twin.turns

    def cancellation(self) -> str | None:
        if code := self._twin.cancellation():
            self._cancellation.noticed = True
        return code

    async def reply_file(self, path: str, type: str | None) -> None:
        self._run(lambda: self._twin.reply_file(path, type))

    async def progress(self, text: str) -> None:
        self._run(lambda: self._twin.progress(text))

    async def emit(self, content: Payload | None, step: RunOperation | None) -> None:
        self._run(lambda: self._twin.emit(content, step))


class _BlockingChunks(_HandlerBound[Chunks]):
    def read(self) -> Iterator[bytes]:
        chunks = aiter(self._twin)
        with contextlib.suppress(StopAsyncIteration):
            while True:
                yield self._run(chunks.__anext__)


class IncomingJob(_attempts._JobFields, _Twinned[_attempts.IncomingJob], _Cancellable):
    """A job as its blocking handler gets it. A handler may run more than once: use `id` or `step` to make an effect happen once."""

    _home: Home

    def __init__(self, job: _attempts.IncomingJob, cancellation: Cancellation) -> None:
        fields = job._values()
        super().__init__(**fields)
        vars(self).update(_twin=_attempts.IncomingJob(**fields), _cancellation=cancellation, _home=Home())  # a job is frozen
        if job.file:
            self._set_file(job.file, job._loaded())
        self._read_with(_BlockingChunks(job.chunks(), cancellation).read)
        attempt = _BlockingAttempt(job._attempt, cancellation)
        _attempts.attach(self, attempt)
        _attempts.attach(self._twin, attempt)

    progress = blocking(_attempts.IncomingJob.progress)
    sleep = blocking(_attempts.IncomingJob.sleep)
    reply_file = blocking(_attempts.IncomingJob.reply_file)
    emit = blocking(_attempts.IncomingJob.emit)
    spawn = blocking(_attempts.IncomingJob.spawn)
    spawn_all = blocking(_attempts.IncomingJob.spawn_all)
    withdraw = blocking(_attempts.IncomingJob.withdraw)

    @overload
    def join(
        self, children: Iterable[ChildJob], *, timeout: float | None = None, return_exceptions: Literal[False] = False
    ) -> list[JobResult]: ...

    @overload
    def join(
        self, children: Iterable[ChildJob], *, timeout: float | None = None, return_exceptions: bool
    ) -> list[JobResult | CallError]: ...

    def join(
        self, children: Iterable[ChildJob], *, timeout: float | None = None, return_exceptions: bool = False
    ) -> Sequence[JobResult | CallError]:
        """Returns the results of children like `unibus.IncomingJob.join`."""
        outcomes = run_here(self._twin.join(children, timeout=timeout, return_exceptions=return_exceptions))
        for result in outcomes:
            if isinstance(result, JobResult):
                result._read_with(_BlockingChunks(result.chunks(), self._cancellation, self._home).read)
        return outcomes

    @overload
    def wait_for_signal(self, name: str, *, allow: Iterable[str] | None = None, timeout: None = None) -> JobSignal: ...

    @overload
    def wait_for_signal(self, name: str, *, allow: Iterable[str] | None = None, timeout: float) -> JobSignal | None: ...

    def wait_for_signal(self, name: str, *, allow: Iterable[str] | None = None, timeout: float | None = None) -> JobSignal | None:
        """Waits for a signal like `unibus.IncomingJob.wait_for_signal`."""
        return run_here(self._twin.wait_for_signal(name, allow=allow, timeout=timeout))

    @overload
    def ask(
        self, name: str, text: str, *, choices: Iterable[str] = (), allow: Iterable[str] | None = None, timeout: None = None
    ) -> JobAnswer: ...

    @overload
    def ask(
        self, name: str, text: str, *, choices: Iterable[str] = (), allow: Iterable[str] | None = None, timeout: float
    ) -> JobAnswer | None: ...

    def ask(
        self, name: str, text: str, *, choices: Iterable[str] = (), allow: Iterable[str] | None = None, timeout: float | None = None
    ) -> JobAnswer | None:
        """Asks a person like `unibus.IncomingJob.ask`."""
        return run_here(self._twin.ask(name, text, choices=choices, allow=allow, timeout=timeout))

    @overload
    def step(
        self,
        name: str,
        work: Callable[[], _T],
        *,
        attempts: int = 1,
        backoff: float = 1.0,
        timeout: float | None = None,
        independent: bool = False,
        keep_failure: bool = False,
        undo: Callable[[], object] | Callable[[Any], object] | None = None,
    ) -> _T: ...

    @overload
    def step(
        self,
        name: str,
        work: Callable[[], object],
        *,
        type: builtins.type[_T],
        attempts: int = 1,
        backoff: float = 1.0,
        timeout: float | None = None,
        independent: bool = False,
        keep_failure: bool = False,
        undo: Callable[[], object] | Callable[[Any], object] | None = None,
    ) -> _T: ...

    @overload
    def step(
        self,
        name: str,
        work: Callable[[], object],
        *,
        type: object,
        attempts: int = 1,
        backoff: float = 1.0,
        timeout: float | None = None,
        independent: bool = False,
        keep_failure: bool = False,
        undo: Callable[[], object] | Callable[[Any], object] | None = None,
    ) -> Any: ...

    def step(
        self,
        name: str,
        work: Callable[[], _T],
        *,
        type: object = None,
        attempts: int = 1,
        backoff: float = 1.0,
        timeout: float | None = None,
        independent: bool = False,
        keep_failure: bool = False,
        undo: Callable[[], object] | Callable[[Any], object] | None = None,
    ) -> _T:
        """Runs a step like `unibus.IncomingJob.step`, and calls `work` on this thread.

        With a `timeout`, `work` runs on a daemon thread. Nothing can stop that thread, but after that time it can begin no step.
        `undo` runs on a thread of its own.
        """
        finishing: Any = functools.partial(call_blocking, work) if callable(work) else work
        step = self._twin.step(
            name,
            finishing,
            type=type,
            attempts=attempts,
            backoff=backoff,
            timeout=timeout,
            independent=independent,
            keep_failure=keep_failure,
            undo=undo,
        )
        value: _T = run_here(step)
        return value


CallHandler = Callable[[IncomingCall], Payload | Iterator[Payload] | None]
"""A function that returns the reply, or a generator that yields its parts."""

JobHandler = Callable[[IncomingJob], JobPayload | None]
"""A function that returns the result."""

ValueCallHandler = Callable[[IncomingCall], object] | Callable[[IncomingCall, Any], object]
ValueJobHandler = Callable[[IncomingJob], object] | Callable[[IncomingJob, Any], object]


@overload
def in_thread(handler: CallHandler) -> Callable[[_services.IncomingCall], Awaitable[Payload | None]]: ...


@overload
def in_thread(handler: JobHandler) -> _attempts.JobHandler: ...


@overload
def in_thread(handler: ValueCallHandler | ValueJobHandler) -> Callable[[Any], Awaitable[object]]: ...


def in_thread(handler: Callable[..., object]) -> Callable[[Any], Awaitable[JobPayload | None]]:
    """Wraps a blocking handler for `Room.serve` or `Room.work`. Each run has its own thread, and gets a call or job of `unibus.sync`."""
    if not callable(handler) or inspect.iscoroutinefunction(handler) or inspect.isasyncgenfunction(handler):
        raise TypeError(f"a handler in a thread must be a function that is not declared with `async def`, unlike {handler!r}")
    return _ThreadHandler(handler)


class _ThreadHandler(ScopedHandler):
    def __init__(self, handler: Callable[..., object], start: Callable[..., bool] = start_thread) -> None:
        self._handler = handler
        self._start = start

    async def __call__(
        self, incoming: _services.IncomingCall | _attempts.IncomingJob, scope: Scope = NO_SCOPE, input: object = None
    ) -> JobPayload | None:
        cancellation = Cancellation()
        given = (
            IncomingCall(incoming, cancellation) if isinstance(incoming, _services.IncomingCall) else IncomingJob(incoming, cancellation)
        )
        outcome: concurrent.futures.Future[JobPayload | None] = concurrent.futures.Future()
        outcome.set_running_or_notify_cancel()
        ended = asyncio.wrap_future(outcome)
        # A pool would keep the program from ending while a handler ignores its cancellation.
        if not self._start(f"unibus {given.service}", self._run_thread, given, scope, input, outcome):
            if slot := current_slot.get():
                slot.withdraw_service()
                slot.stop()
            raise CancelledError
        try:
            await asyncio.wait([ended])
        except CancelledError:
            cancellation.request()
            await _keep_slot(ended, incoming)
            if outcome.done() and isinstance(error := outcome.exception(), Exception) and not isinstance(error, UnibusError):
                label = slot.label if (slot := current_slot.get()) else repr(given.service)
                _log.error("the handler of %s has failed after its cancellation", label, exc_info=exc_info_of(error))
            raise
        finally:
            ended.cancel()
        return result_of(outcome)

    def _run_thread(
        self, given: IncomingCall | IncomingJob, scope: Scope, input: object, outcome: concurrent.futures.Future[JobPayload | None]
    ) -> None:
        this_thread.handler = given._cancellation
        try:
            with scope:
                result = (
                    _wire.replyable(self._answer(given, input))
                    if isinstance(given, IncomingCall)
                    else _wire.returnable(self._work(given, input))
                )
                given._cancellation.check()
            outcome.set_result(result)
        except (SystemExit, KeyboardInterrupt, StopIteration) as error:  # these would end the loop, or never arrive
            outcome.set_exception(as_failure(error))
        except BaseException as error:
            outcome.set_exception(error)

    def _answer(self, call: IncomingCall, input: object) -> object:
        reply = self._handler(call) if input is None else self._handler(call, _typed.parse_input(call.read(), input))
        if not isinstance(reply, Iterator):
            return reply
        with contextlib.closing(reply) if isinstance(reply, Generator) else NO_SCOPE:
            for part in reply:
                call.send(_wire.replyable(part))
        return None

    def _work(self, job: IncomingJob, input: object) -> object:
        with _attempts.until_asleep(job):
            return self._handler(job) if input is None else self._handler(job, _typed.parse_input(job.data, input))
        return None


async def _keep_slot(thread_ended: asyncio.Future[Any], incoming: _services.IncomingCall | _attempts.IncomingJob) -> None:
    """Keeps a cancelled task, and so its slot, until its thread or its gateway has ended, or its run has given the handler up."""
    slot = current_slot.get()
    ends = [thread_ended, slot.gateway.ended] if slot else [thread_ended]
    if isinstance(incoming, _attempts.IncomingJob) and isinstance(run := incoming._attempt.run, StepRun):
        ends.append(run.given_up)
    while not any(end.done() for end in ends):
        with contextlib.suppress(CancelledError):
            await asyncio.wait(ends, return_when=asyncio.FIRST_COMPLETED)

"""A call and a job that need no process."""

from __future__ import annotations

import asyncio
import uuid
from collections import deque
from collections.abc import Mapping
from datetime import datetime
from pathlib import Path
from types import MappingProxyType
from typing import Any

from .. import _wire, in_thread
from .._attempts import IncomingJob, ValueJobHandler, attach
from .._data import ABSENT, Content, Instance, JobAnswer, JobLabel, JobPayload, JobRequest, JobSignal, Payload
from .._errors import CallError, JobSleep, PermanentError, UnibusError
from .._exchange import running_loop
from .._failures import chosen_error, handler_task
from .._flows import AskedQuestion
from .._operations import RunOperation
from .._run_notes import RunEvent
from .._services import IncomingCall, ValueCallHandler, answer
from .._side_tasks import BranchPause, current_run
from .._step_values import decode_step
from .._steps import StepRun
from .._undo_run import run_or_undo
from ..sync import _handlers
from ._contents import ENDPOINT, content_of, make_file_if_large, small_content
from ._conversation import FakeConversation, FakeTurns
from ._flows import FakeFlows
from ._host import FakeHost
from ._real_clock import REAL_CLOCK
from ._steps import FakeSteps

_BRANCH_SECONDS = 1.0


class FakeCall(IncomingCall):
    """A call of the service ``test``, without a deadline, for one handler. `name` and `endpoint` are those of the caller."""

    def __init__(self, *parts: Payload, headers: Mapping[str, str] | None = None, name: str = "alice", endpoint: str | None = None) -> None:
        self.service: str = "test"
        self.caller: Instance = Instance(id="0" * 32, endpoint=endpoint or ENDPOINT, name=name, mine=False, services=())
        self.headers: Mapping[str, str] = MappingProxyType({key.lower(): value for key, value in (headers or {}).items()})
        self.sent: list[Content] = []
        """The parts of the reply so far."""
        self._unread = deque(map(content_of, parts))
        self._deadline = None
        self._finished = False
        self._whole = bytearray()

    async def __anext__(self) -> Content:
        if not self._unread:
            raise StopAsyncIteration
        return self._unread.popleft()

    async def send(self, content: Payload | None = None, *, json: object = ABSENT) -> None:
        """Adds a part to `sent`."""
        if self._finished:
            raise UnibusError("invalid-request", "the reply is finished, so no part can follow")
        self.sent.append(content_of(_wire.either(content, json)))

    async def finish(self) -> None:
        """Refuses further parts."""
        self._finished = True

    async def run(self, handler: ValueCallHandler, *, input: object = None) -> Content:
        """Runs a handler, and returns its whole reply with the type of the first part. Raises what the handler raises."""
        if (last := await answer(handler, self, input=input)) is not None:
            await self.send(last)
        return Content(b"".join(part.data for part in self.sent), self.sent[0].type) if self.sent else Content(b"")

    def run_sync(self, handler: _handlers.ValueCallHandler, *, input: object = None) -> Content:
        """Runs a blocking handler like `run`, from a blocking test."""
        return asyncio.run(self.run(in_thread(handler), input=input))


class _FakeAttempt:
    def __init__(
        self, job: str, steps: Mapping[str, object], submitter: str, children: Mapping[str, object], conversation: FakeTurns
    ) -> None:
        self.job = job
        self.flows = FakeFlows(submitter, children, FakeSteps(steps))
        self.conversation = conversation
        self.turns = conversation.host
        self.events: list[RunEvent] = []
        self.has_failed = False
        self.is_cancelled = False
        self.code: str | None = None
        self.task: asyncio.Task[JobPayload | None] | None = None
        self.reports: list[str] = []
        self.emitted: list[Content] = []
        self.reply: Payload = ""
        self._pause = BranchPause(_BRANCH_SECONDS, REAL_CLOCK)
        self.begin_run([])

    @property
    def run(self) -> StepRun:
        """All runs share one job, so a task that has outlived its run must not get into the next."""
        own = current_run.get(None)
        return own if isinstance(own, StepRun) and isinstance(own.host, FakeHost) and own.host.flows is self.flows else self._latest

    def begin_run(self, events: list[RunEvent], due_undos: list[str] | None = None) -> None:
        self.host = FakeHost(self.flows, events, self._pause, self.cancellation)
        self.host.past.due_undos = due_undos
        self._latest = StepRun("test", f"job {self.job}", self.host, advises=False)

    def cancellation(self) -> str | None:
        return self.code

    async def reply_file(self, path: str, type: str | None) -> None:
        content = content_of(Path(path))
        self.reply = Content(content.data, type or content.type)

    async def progress(self, text: str) -> None:
        if len(text.encode()) > 256:
            raise UnibusError("invalid-params", "a progress has at most 256 bytes: store larger values as steps")
        self.reports.append(text)

    async def emit(self, content: Payload | None, step: RunOperation | None) -> None:
        self.emitted.append(small_content("a part of output", content))


async def _outcome_of(handler: asyncio.Task[JobPayload | None], run: StepRun) -> JobPayload | None:
    """Awaits a handler, unless its run gives it up."""
    ends: list[asyncio.Future[Any]] = [handler, run.given_up]
    while not any(end.done() for end in ends):
        try:
            await asyncio.wait(ends, return_when=asyncio.FIRST_COMPLETED)
        except asyncio.CancelledError:
            if not handler.cancel():
                raise
    if run.given_up.done():
        await run.end_without_handler()
        return None
    return handler.result()


class FakeJob(IncomingJob):
    """A job of the service ``test``, with a random `id` by default. `name` and `endpoint` are those of the submitter.

    `steps` are the values that earlier attempts have stored. A job keeps its steps from one `run` to the next.
    After a `PermanentError`, the next `run` keeps only the children that are done, as a retry does.

    `children` says how each child ends, by its name or else by its service: with a result, with a `CallError`, or as a function of its
    `JobRequest` does. Any other child stays open. A wait for such a child, or for a signal or an answer that you have not given,
    times out at once. If it has no time-out, it raises `AssertionError`.

    Several waits end in the order in which you have given their signals and answers. Joins follow, and then sleeps and time-outs by
    their times. `AssertionError` comes only if none can end.

    The pauses between the tries of a step take no time. Where a queue would leave the job stuck, `run` raises ``replay-diverged``.

    An agent remembers the earlier jobs of the same `conversation`. Its pauses for a busy model or tool take no time.

    Its own pauses and the time-outs of steps take real time, also if a test has frozen the clock.
    """

    _attempt: _FakeAttempt

    def __init__(
        self,
        content: JobPayload | None = None,
        *,
        json: object = ABSENT,
        id: str | None = None,
        attempt: int = 1,
        name: str = "alice",
        endpoint: str | None = None,
        headers: Mapping[str, str] | None = None,
        steps: Mapping[str, object] | None = None,
        children: Mapping[str, object] | None = None,
        conversation: FakeConversation | None = None,
        tenant: JobLabel | None = None,
        tags: Mapping[str, JobLabel] | None = None,
        tick: datetime | None = None,
        is_last_attempt: bool = False,
    ) -> None:
        body = content_of(_wire.either(content, json))
        super().__init__(
            body.data,
            body.type,
            id=id or uuid.uuid4().hex,
            service="test",
            attempt=attempt,
            submitter=endpoint or ENDPOINT,
            submitter_name=name,
            headers={key.lower(): value for key, value in (headers or {}).items()},
            tick=tick,
            is_last_attempt=is_last_attempt,
            **_wire.labels(tenant, tags),
        )
        attach(
            self,
            _FakeAttempt(self.id, steps or {}, self.submitter, children or {}, conversation._turns if conversation else FakeTurns(None)),
        )
        make_file_if_large(self)

    @property
    def steps(self) -> dict[str, object]:
        """The values of the stored steps, by name."""
        flows = self._attempt.flows
        return {name: decode_step(value) for name, value in flows.steps.values.items() if name not in flows.sleeps}

    @property
    def sleeps(self) -> dict[str, float]:
        """The seconds of each sleep so far, by name."""
        return dict(self._attempt.flows.sleeps)

    @property
    def reports(self) -> list[str]:
        """The texts that the handler has given to `progress`."""
        return list(self._attempt.reports)

    @property
    def emitted(self) -> list[Content]:
        """The parts that the handler has given to `emit`, in all its runs."""
        return list(self._attempt.emitted)

    @property
    def spawned(self) -> dict[str, JobRequest]:
        """The children so far, by name."""
        return dict(self._attempt.flows.spawned)

    @property
    def asked(self) -> list[AskedQuestion]:
        """The questions that a person would have seen, in their order."""
        return list(self._attempt.flows.questions.asked)

    def answer(self, name: str, text: str, comment: str | None = None) -> None:
        """Answers the open or the next question of a name, once. The sender is the first member whom it allows, or else the submitter.

        For `unibus.agents.approve`, give the name of the tool, and ``Approve`` or ``Decline``.
        """
        given = JobAnswer(
            text=text.strip(), comment=(comment or "").strip() or None, sender=self.submitter, sender_name=self.submitter_name
        )
        self._attempt.flows.clock.give(given)
        self._attempt.flows.questions.prepared[name].append(given)

    def signal(
        self, name: str, content: Payload | None = None, *, json: object = ABSENT, sender: str | None = None, sender_name: str | None = None
    ) -> bool:
        """Stores a signal like `Job.signal`. By default, its `sender` is the submitter. A wait without `allow` accepts nobody else."""
        body = small_content("a signal", _wire.either(content, json))
        if sender is None:
            sender, sender_name = self.submitter, sender_name or self.submitter_name
        signal = JobSignal(body.data, body.type, name=name, sender=sender, sender_name=sender_name)
        self._attempt.flows.clock.give(signal)
        first = self._attempt.flows.signals.setdefault((name, sender), signal)
        if (first.type, first.data) != (signal.type, signal.data):
            raise UnibusError("signal-repeated", f"the job has the signal {name!r} of this sender with other content: use another name")
        return first is signal

    def cancel(self, code: str = "cancelled") -> None:
        """Cancels the handler's task, as a queue does with ``cancelled`` or ``time-limit``. `run` then raises that `CallError`."""
        undos = self._attempt.flows.steps.undos
        if code == "cancelled" and (undos.cause is not None or undos.delays(self.cancel)):
            return
        self._attempt.code, self._attempt.is_cancelled = code, code == "cancelled"
        task = self._attempt.task
        if task is None or task.done():
            return
        if task.get_loop() is running_loop():
            task.cancel()
        else:
            task.get_loop().call_soon_threadsafe(task.cancel)

    async def run(self, handler: ValueJobHandler, *, input: object = None) -> Content:
        """Runs a handler, and returns its result. Raises what the handler raises. After a sleep or wait, it runs it again at once.

        After a `PermanentError` or a `cancel`, it runs the undos before it raises. If one fails, it raises that error, and the next `run`
        goes on undoing.
        """
        attempt, undos = self._attempt, self._attempt.flows.steps.undos
        if undos.cause is None:
            try:
                return await self._run_attempt(handler, input)
            except Exception as error:
                if not ((attempt.has_failed or attempt.is_cancelled) and undos.due()):
                    raise
                undos.cause, attempt.code = error, None
            finally:
                attempt.is_cancelled &= attempt.code is not None
        while due := undos.due():
            await self._run_undos(handler, input, due)
        raise undos.cause

    async def _run_undos(self, handler: ValueJobHandler, input: object, due: list[str]) -> None:
        attempt = self._attempt
        attempt.begin_run(attempt.events, due)
        attempt.task = handler_task(run_or_undo(handler, self, input=input), name="unibus test")
        try:
            await _outcome_of(attempt.task, attempt.run)
        except asyncio.CancelledError:
            if not attempt.code:
                raise
        finally:
            attempt.begin_run([])
        if code := attempt.code:
            attempt.code = None
            raise CallError(code, "the attempt was cancelled")

    async def _run_attempt(self, handler: ValueJobHandler, input: object) -> Content:
        attempt = self._attempt
        if attempt.has_failed:
            attempt.flows.keep_only_done()
            attempt.has_failed = False
        while not attempt.code:
            attempt.begin_run(attempt.events)
            attempt.reply, failure = "", None
            attempt.task = handler_task(run_or_undo(handler, self, input=input), name="unibus test")
            try:
                result = await _outcome_of(attempt.task, attempt.run)
                if attempt.host.stuck:
                    raise CallError("replay-diverged", attempt.host.stuck)
                if not (attempt.run.asleep or attempt.code):
                    attempt.flows.check_unjoined()
                    return content_of(attempt.reply if result is None else result)
                if attempt.host.is_idle and not attempt.code:
                    raise JobSleep  # for the fake queue, which runs the job again when something has happened
            except asyncio.CancelledError:
                if not attempt.code:
                    raise
            except Exception as error:
                attempt.has_failed, failure = attempt.run.is_final or isinstance(chosen_error(error), PermanentError), error
                raise
            finally:
                attempt.flows.steps.undos.end_run()
                attempt.conversation.on_run_ended(self.id, failure)
                attempt.begin_run([])  # serves the calls of the test itself
        code, attempt.code = attempt.code, None
        raise CallError(code, "the attempt was cancelled")

    def run_sync(self, handler: _handlers.ValueJobHandler, *, input: object = None) -> Content:
        """Runs a blocking handler like `run`, from a blocking test. Any thread may `cancel` it."""
        return asyncio.run(self.run(in_thread(handler), input=input))

"""Runs the undos of a job while the replay of its handler stands at the last step that has one."""

from __future__ import annotations

import asyncio
import functools
import inspect
from collections.abc import Callable

from . import _typed
from ._attempts import Attempt, IncomingJob, attach, run_handler
from ._data import JobPayload, Payload
from ._errors import CallError
from ._failures import checking_arguments, handler_task, is_failure
from ._handler_slot import current_slot
from ._hooks import NO_SCOPE, Scope
from ._operations import RunOperation, enclosing_steps, stored_name
from ._step_undos import StepUndo
from ._step_values import call_blocking, call_work, decode_step
from ._steps import StepRun
from ._undo_search import UndoSearch


async def run_or_undo(handler: Callable[..., object], job: IncomingJob, scope: Scope = NO_SCOPE, input: object = None) -> JobPayload | None:
    run = job._attempt.run
    assert isinstance(run, StepRun)
    if run.undo_search is None:
        return await run_handler(handler, job, scope, input)
    undos = _UndoRun(job, run, run.undo_search)
    try:
        try:
            await run_handler(handler, job, scope, input)
        except BaseException as error:
            if not is_failure(error):
                raise
            undos.why_unmet = f"a replay has ended before it with {type(error).__name__}"
        await undos.finish()
    finally:
        await undos.stop()
    return None


class _UndoAttempt:
    """An attempt with the run of its undos."""

    def __init__(self, attempt: Attempt, run: StepRun) -> None:
        self.run = run
        self.flows = attempt.flows
        self.turns = attempt.turns
        self._attempt = attempt

    def cancellation(self) -> str | None:
        return self._attempt.cancellation()

    async def reply_file(self, path: str, type: str | None) -> None:
        pass

    async def progress(self, text: str) -> None:
        await self._attempt.progress(text)

    async def emit(self, content: Payload | None, step: RunOperation | None) -> None:
        await self._attempt.emit(content, step)


class _UndoRun:
    def __init__(self, job: IncomingJob, replay: StepRun, search: UndoSearch) -> None:
        self.why_unmet = "a replay does not reach it"
        self._job = job
        self._replay = replay
        self._search = search
        self._task: asyncio.Task[JobPayload | None] | None = None
        search.on_end = self._start

    async def finish(self) -> None:
        self._search.end()
        assert self._task
        await self._task

    async def stop(self) -> None:
        self._search.on_end = None
        if self._task and self._task.cancel():
            await asyncio.wait([self._task])

    def _start(self) -> None:
        host, replay = self._search.host, self._replay
        host.past = self._search.past_of_undos
        job = IncomingJob(**self._job._values())
        attach(job, _UndoAttempt(self._job._attempt, StepRun(replay.service, replay.label, host, owner=current_slot.get())))
        self._task = handler_task(run_handler(self._undo_all, job), name="unibus undos")
        self._task.add_done_callback(self._on_done)

    def _on_done(self, task: asyncio.Task[JobPayload | None]) -> None:
        if not task.cancelled():
            task.exception()  # the attempt may have ended otherwise
        self._replay.end_replay()

    async def _undo_all(self, job: IncomingJob) -> None:
        search = self._search
        calls = {step: undo.as_given() for step, undo in search.met.items() if undo}
        for step in reversed(list(search.past.steps)):
            if step in calls and (undo := search.met[step]):
                work = functools.partial(self._call, step, undo, calls[step])
                await job.step(stored_name(step, "undo"), work, attempts=undo.attempts, backoff=undo.backoff, independent=True)
            elif step in search.due:
                why = "the handler now gives it none" if step in search.met else self.why_unmet
                cure = "deploy a handler that reaches this step with its undo, or cancel the job with --force"
                raise CallError("undo-missing", f"the step '{step}' had an undo, but {why}: {cure}")

    async def _call(self, step: str, undo: StepUndo, function: Callable[..., object]) -> str:
        if undo.takes_value and (stored := await self._search.find_step(step)) is not None:
            value = decode_step(stored)
            typed = value if undo.type is None else _typed.convert(value, undo.type, f"the value of the step {step!r}")
            function = functools.partial(function, typed)
        await call_work(
            enclosing_steps.get()[-1], (lambda: asyncio.to_thread(_call_blocking, function)) if self._replay.is_blocking else function
        )
        return ""


def _call_blocking(function: Callable[[], object]) -> None:
    def call() -> object:
        if inspect.iscoroutine(value := function()):
            value.close()
            with checking_arguments():
                raise TypeError("blocking code cannot await: give an undo that is not declared with `async def`")
        return value

    call_blocking(call)

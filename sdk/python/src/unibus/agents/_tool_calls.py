"""One call of a tool as a step, and the functions that a tool can use."""

from __future__ import annotations

import asyncio
import concurrent.futures
import contextvars
import hashlib
import inspect
import logging
import re
from collections.abc import AsyncGenerator, Callable, Generator, Iterable
from typing import Any

from .._conversations import CallState
from .._cut_pairs import well_formed
from .._data import JobAnswer
from .._errors import CallError, PermanentError, RetryAfterError
from .._failures import chosen_error
from .._job_labels import label_of
from ._notes import TurnNotes
from ._retries import PatientStep
from ._run import TurnRun

_log = logging.getLogger("unibus")

ERROR_PREFIX = "Error: "
_SENT_LENGTH = 1000  # of the arguments, which the gateway cuts further
_SKIPPED_APPROVAL = "the tool %r of %s has run without the approval that it had asked for: decide in a step whether it asks"

_running_call: contextvars.ContextVar[ToolCall] = contextvars.ContextVar("running_call")


async def approve(text: str, *, allow: Iterable[str] | None = None, timeout: float | None = None) -> JobAnswer:
    """Asks a person inside a tool, and returns the approval. Otherwise it ends the tool with the `PermanentError` ``declined``.

    The tool's code before it runs again after the wait, so call it before the first effect. The arguments are those of `IncomingJob.ask`.
    """
    return await _current_call("approve").approve(text, allow, timeout)


def idempotency_key() -> str:
    """Returns 32 characters that are the same in each run of this call of a tool, and differ from those of every other call."""
    return _current_call("idempotency_key").idempotency_key


def _current_call(function: str) -> ToolCall:
    if call := _running_call.get(None):
        return call
    raise RuntimeError(f"{function}() works only inside a tool: run the tool with Turn.tool, or with the integration of your framework")


def call_name(tool: str, arguments: str) -> str:
    """Names a call by what the model wrote. A model's ids repeat, and parsed arguments change with the code."""
    return f"{_safe_name(tool)} {_digest(well_formed(arguments))[:12]}"


def _safe_name(tool: str) -> str:
    return re.sub(r"[^A-Za-z0-9_.-]", "_", tool)[:64] or "_"


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


async def _run_to_end(value: object) -> object:
    """Finishes the work that a tool has only returned, since its call is about to count as completed."""
    if isinstance(value, concurrent.futures.Future):
        value = asyncio.wrap_future(value)
    if inspect.isawaitable(value):
        result = await value
        return result if result is value else await _run_to_end(result)  # an awaited stream gives itself
    if isinstance(value, AsyncGenerator):
        return [part async for part in value]
    return list(value) if isinstance(value, Generator) else value


class ToolCall:
    def __init__(self, run: TurnRun, notes: TurnNotes, key: str, tool: str, arguments: str, work: Callable[[], object]) -> None:
        self.idempotency_key = _digest(f"{run.job.id} {key}")[:32]
        self._run = run
        self._notes = notes
        self._key = key
        self._tool = _safe_name(tool)
        self._arguments = well_formed(arguments[:_SENT_LENGTH])
        self._work = work
        self._step = PatientStep(run, key)
        self._questions = 0
        self._lacks_approval = False

    async def result(self) -> Any:
        try:
            value = await self._step.run(self._try, keep_failure=True)
        except PermanentError as error:
            if self._run.has_failed:
                raise
            await self._store("failed")
            if self._notes.state_of(self._key) == "done":
                return f"The tool was completed, but its result is lost: {error.message}"
            return ERROR_PREFIX + error.message
        if self._notes.state_of(self._key) in ("begun", "approved"):  # a crash came between the step and its note
            self._note("done")
        self._notes.add_result(value)
        await self._notes.flush()
        return value

    async def approve(self, text: str, allow: Iterable[str] | None, timeout: float | None) -> JobAnswer:
        self._questions += 1
        self._lacks_approval = True
        name = self._key if self._questions == 1 else f"{self._key} question {self._questions}"
        await self._store("asking")
        try:
            answer = await self._run.job.ask(name, text, choices=["Approve", "Decline"], allow=allow, timeout=timeout)
        except Exception as error:  # the model cannot mend a question that cannot be asked
            self._run.fail(error)
        if answer is None or answer.text != "Approve":
            await self._store("failed")
            raise PermanentError("declined", f"Declined. {answer.comment or ''}".rstrip() if answer else "Nobody has approved it in time.")
        await self._store("approved")
        self._lacks_approval = False
        return answer

    async def _try(self) -> object:
        _running_call.set(self)  # each step has its own context
        self._questions, self._lacks_approval = 0, False
        await self._store("begun")
        try:
            value = await _run_to_end(self._work())
        except Exception as error:
            if not self._run.has_failed:
                await self._on_error(error)
            raise
        if not self._questions and not self._run.has_parked and self._notes.state_of(self._key) == "asking":
            _log.warning(_SKIPPED_APPROVAL, self._tool, label_of(self._run.job))
        if self._lacks_approval or self._run.has_parked:  # the tool has caught the error that should have ended it
            self._run.require_running()
        else:
            self._note("done")
        return value

    async def _on_error(self, error: Exception) -> None:
        chosen = chosen_error(error)
        if isinstance(chosen, RetryAfterError):
            await self._step.retry_if_patient(chosen.delay, chosen.code)
            raise CallError(chosen.code, chosen.message) from error
        if chosen is None:
            _log.warning("the tool %r of %s has failed, and the model gets its error", self._tool, label_of(self._run.job), exc_info=error)

    def _note(self, state: CallState) -> None:
        self._notes.advance_call(self._key, self._tool, self._arguments, state)

    async def _store(self, state: CallState) -> None:
        self._note(state)
        await self._notes.flush()

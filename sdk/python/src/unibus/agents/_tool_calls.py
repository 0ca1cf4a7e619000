"""One call of a tool as a step."""

from __future__ import annotations

import asyncio
import base64
import concurrent.futures
import hashlib
import inspect
import json
import logging
import re
from collections.abc import AsyncGenerator, Callable, Generator
from dataclasses import dataclass
from typing import Any

from .. import _typed
from .._conversations import CallState
from .._cut_pairs import well_formed
from .._errors import CallError, PermanentError, RetryAfterError
from .._failures import chosen_error, describe, exc_info_of, is_failure
from .._job_labels import label_of
from .._step_values import encode_step
from ._notes import TurnNotes
from ._retries import PatientStep
from ._run import TurnRun
from ._tool_tries import ToolTry, running_try

_log = logging.getLogger("unibus")

ERROR_PREFIX = "Error: "
_LOST_PREFIX = "The tool was completed, but its result is lost: "
_LOST = _LOST_PREFIX + "it could not be stored."
_BYTES = (bytes, bytearray, memoryview)
_SENT_LENGTH = 1000  # of the arguments, which the gateway cuts further


@dataclass(frozen=True)
class Failure:
    """The value of a tool whose framework has worded its error. It is stored as any other, but the call counts as failed."""

    value: object


@dataclass(frozen=True)
class LostResult:
    """The value of a completed tool that no step can store. The error fails the job, and a retry goes on with the rest."""

    error: PermanentError
    rest: object = _LOST


def call_name(tool: str, arguments: str) -> str:
    """Names a call by what the model wrote. A model's ids repeat, and parsed arguments change with the code."""
    return f"{safe_name(tool)} {short_digest(arguments)}"


def short_digest(text: str) -> str:
    return _digest(well_formed(text))[:12]


def safe_name(tool: str) -> str:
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


def _without_bytes(value: object) -> object:
    """Turns the bytes inside a result into base64, as TypeScript does. What JSON still cannot hold stays as it is."""

    def plain(part: object) -> object:
        return base64.b64encode(part).decode() if isinstance(part, _BYTES) else _typed.plain(part)

    try:
        return value if isinstance(value, (str, *_BYTES)) else json.loads(json.dumps(value, default=plain))
    except Exception:
        return value


class ToolCall:
    def __init__(self, run: TurnRun, notes: TurnNotes, key: str, tool: str, arguments: str, work: Callable[[], object]) -> None:
        self._run = run
        self._notes = notes
        self._key = key
        self._tool = safe_name(tool)
        self._arguments = well_formed(arguments[:_SENT_LENGTH])
        self._work = work
        self._step = PatientStep(run, key)
        self._loss: PermanentError | None = None

    async def result(self) -> Any:
        try:
            value = await self._step.run(self._try, keep_failure=True)
        except PermanentError as error:
            if self._run.has_failed:
                raise
            await self._store("failed")
            if self._notes.state_of(self._key) == "done":  # 0.7.0 has kept a refused result as a failure
                return _LOST_PREFIX + error.message
            return ERROR_PREFIX + error.message
        if self._notes.state_of(self._key) in ("begun", "approved"):  # a crash came between the step and its note
            self._note("done")
        self._notes.add_result(value)
        await self._notes.flush()
        if self._loss:  # only now that the step is stored, so that no retry repeats the tool
            _log.warning("the tool %r of %s was completed, but its result is lost: %s", self._tool, label_of(self._run.job), self._loss)
            self._run.fail(self._loss)
        return value

    async def _try(self) -> object:
        key = _digest(f"{self._run.job.id} {self._key}")[:32]
        running_try.set(running := ToolTry(self._run, self._key, self._tool, key, self._store))  # each step has its own context
        await self._store("begun")
        await running.review_questions()
        step = self._run.calling_step()
        step.inner_errors = "withheld"  # a replay needs only those that the tool catches
        try:
            value = await _run_to_end(self._work())
        except BaseException as error:
            step.inner_errors = "dropped"
            if is_failure(error) and not self._run.has_failed:
                await self._on_error(error)
            raise
        finally:
            step.inner_errors = "dropped"  # LangChain's module returns an exception as a `Failure`
            running.threads.end()
        if not self._run.has_parked:
            await running.require_awaited_approvals()
        if running.lacks_approval or self._run.has_parked:  # the tool has caught the error that should have ended it
            self._run.require_running()
        elif not isinstance(value, Failure):
            self._note("done")
        if isinstance(value, Failure):
            await self._store("failed")
            return value.value
        return self._storable(value)

    def _storable(self, value: object) -> object:
        if isinstance(value, LostResult):
            self._loss, value = value.error, value.rest
        try:
            encode_step(self._key, value := _without_bytes(value))
        except CallError as error:
            self._loss = error if isinstance(error, PermanentError) else PermanentError(error.code, error.message)
            return _LOST
        return value

    async def _on_error(self, error: BaseException) -> None:
        """Raises what the step should keep in place of the error, whose text may hold secrets."""
        chosen = chosen_error(error)
        if isinstance(chosen, RetryAfterError):
            await self._step.retry_if_patient(chosen.delay, chosen.code)
            raise CallError(chosen.code, chosen.message) from error
        if chosen is None:
            _log.warning("the tool %r of %s has failed", self._tool, label_of(self._run.job), exc_info=exc_info_of(error))
            if not isinstance(error, CallError):  # the text of a failed call or child was meant for other members
                raise CallError("failed", describe(error, details=False, places=False)) from error

    def _note(self, state: CallState) -> None:
        self._notes.advance_call(self._key, self._tool, self._arguments, state)

    async def _store(self, state: CallState) -> None:
        self._note(state)
        await self._notes.flush()

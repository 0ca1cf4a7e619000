"""One call of a model as a step."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from typing import Any, NoReturn

from .._cut_pairs import CutPairs, well_formed
from .._data import Content
from .._errors import PermanentError, RetryAfterError
from .._wire import Json
from ._model_errors import is_context_too_long, retry_delay, summary
from ._notes import TurnNotes
from ._retries import PatientStep
from ._run import TurnRun

Say = Callable[[str | None], Awaitable[None]]
"""Shows the next piece of a model's text to those who follow the job, and keeps it in the conversation."""

_PART_LENGTH = 16_000  # a part of output has at most 64 KiB


class ModelCall:
    def __init__(self, run: TurnRun, notes: TurnNotes, number: int, work: Callable[[Say], Awaitable[object]]) -> None:
        self._run = run
        self._notes = notes
        self._number = number
        self._work = work
        self._step = PatientStep(run, f"model {number}")

    async def result(self) -> Any:
        stored = await self._step.run(self._try)
        self._notes.add_text(self._number, stored["said"])
        await self._notes.flush()
        return stored.get("value")

    async def _try(self) -> Json:
        said: list[str] = []
        pairs = CutPairs()

        async def say(text: str | None) -> None:
            if text:
                said.append(text)
                await self._show(pairs.mend(self, text))

        try:
            value = await self._work(say)
        except Exception as error:
            if self._run.has_failed or isinstance(error, PermanentError):
                raise
            if (delay := retry_delay(error)) is not None:
                await self._wait_out(error, delay)
            if is_context_too_long(error):
                await self._shorten_history(error)
            raise
        return {"value": value, "said": well_formed("".join(said))}

    async def _show(self, text: str) -> None:
        for start in range(0, len(text), _PART_LENGTH):
            await self._run.job.emit(Content(text[start : start + _PART_LENGTH].encode(), f"text/plain;said={self._number}"))

    async def _wait_out(self, error: Exception, delay: float) -> NoReturn:
        await self._step.retry_if_patient(delay, summary(error))
        message = f"the model gives no answer within ten minutes ({summary(error)}): check its server, and retry the job"
        raise PermanentError("model-unavailable", message) from error

    async def _shorten_history(self, error: Exception) -> NoReturn:
        if not self._notes.shrink_memory():
            message = "this turn is too long for the model, even without a history: shorten the message, or what the tools return"
            raise PermanentError("context-too-long", message) from error
        await self._notes.flush()
        message = "the history is too long for the model, so the next attempt gets half of it: give the agent a lower recall"
        self._run.fail(RetryAfterError("context-too-long", message, 0))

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


class Speech:
    """The `Say` of one try. It shows nothing without a number, as for an agent inside a tool."""

    def __init__(self, run: TurnRun, number: int | None) -> None:
        self._run = run
        self._number = number
        self._pieces: list[str] = []
        self._pairs = CutPairs()
        self._restarts = 0

    @property
    def text(self) -> str:
        return well_formed("".join(self._pieces))

    async def __call__(self, text: str | None) -> None:
        if text and self._number:
            self._pieces.append(text)
            whole = self._pairs.mend(self, text)
            for start in range(0, len(whole), _PART_LENGTH):
                await self._show(whole[start : start + _PART_LENGTH])

    async def restart(self) -> None:
        """Takes back what was said."""
        if self._pieces:
            self._pieces, self._pairs = [], CutPairs()
            self._restarts += 1
            await self._show("")

    async def _show(self, text: str) -> None:
        await self._run.emit(Content(text.encode(), f"text/plain;said={self._number}"), self._restarts)


class ModelCall:
    """`inner` names the scope of a call inside a tool, and is empty for the turn's own."""

    def __init__(self, run: TurnRun, notes: TurnNotes, inner: str, number: int, work: Callable[[Speech], Awaitable[object]]) -> None:
        self._run = run
        self._notes = notes
        self._is_inner = bool(inner)
        self._number = number
        self._work = work
        self._step = PatientStep(run, f"inner model {inner} {number}" if inner else f"model {number}")

    async def result(self) -> Any:
        stored = await self._step.run(self._try)
        self._notes.add_text(self._number, stored["said"])
        await self._notes.flush()
        return stored.get("value")

    async def _try(self) -> Json:
        say = Speech(self._run, None if self._is_inner else self._number)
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
        return {"value": value, "said": say.text}

    async def _wait_out(self, error: Exception, delay: float) -> NoReturn:
        await self._step.retry_if_patient(delay, summary(error))
        message = f"the model gives no answer within ten minutes ({summary(error)}): check its server, and retry the job"
        raise PermanentError("model-unavailable", message) from error

    async def _shorten_history(self, error: Exception) -> NoReturn:
        if self._is_inner or not self._notes.shrink_memory():
            message = "this turn is too long for the model, even without a history: shorten the message, or what the tools return"
            raise PermanentError("context-too-long", message) from error
        await self._notes.flush()
        message = "the history is too long for the model, so the next attempt gets half of it: give the agent a lower recall"
        self._run.fail(RetryAfterError("context-too-long", message, 0))

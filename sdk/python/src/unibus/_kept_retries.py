"""Keeps the `RetryAfterError` of a step once the handler has gone on, and takes back what would spoil the next attempt."""

from __future__ import annotations

import asyncio
import concurrent.futures

from . import _wire
from ._errors import RetryAfterError
from ._failures import causes_of, chosen_error
from ._operations import RunOperation
from ._run_events import RunEvents
from ._step_failures import failure_text

_TIMEOUTS = TimeoutError, asyncio.TimeoutError, concurrent.futures.TimeoutError  # one class from Python 3.11 on


def replayed_retry(text: str) -> RetryAfterError:
    delay_ms, code, message = [*text.split("\n", 2), ""][:3]
    return RetryAfterError(code, message, int(delay_ms) / 1000)


class KeptRetries:
    def __init__(self, events: RunEvents) -> None:
        self._events = events
        self._thrown: list[BaseException] = []
        self._undecided: list[tuple[RunOperation, RetryAfterError, str]] = []
        self._kept: dict[str, RetryAfterError] = {}

    def on_thrown(self, step: RunOperation, thrown: BaseException, counts: str, *, is_kept: bool) -> None:
        self._thrown += [each for each in causes_of(thrown) if isinstance(each, (RetryAfterError, *_TIMEOUTS))]
        if not isinstance(error := chosen_error(thrown), RetryAfterError):
            return
        if is_kept:
            self._kept[step.id] = error
        elif step.keeps_failure:
            self._undecided.append((step, error, counts))

    def go_on(self, name: str) -> list[RunOperation]:
        """Takes the beginning of a step or spawn, and returns the steps whose errors are kept now."""
        kept = [each for each in self._undecided if each[0].name != name]
        self._undecided.clear()
        for step, error, counts in kept:
            self._kept[step.id] = error
            self._events.keep(step, counts, f"{_wire.millis(max(error.delay, 0))}\n{failure_text(error)}")
        return [step for step, _, _ in kept]

    async def give_up(self, error: Exception) -> None:
        """Takes the error that has ended the handler, and lets the next attempt do the work that it asks for."""
        causes = causes_of(error)
        ids = [id for id, kept in self._kept.items() if any(kept is cause for cause in causes)]
        if not ids and isinstance(chosen := chosen_error(error), RetryAfterError) and chosen not in self._thrown:
            ids = list(self._kept)[-1:]
            causes.append(chosen.__context__ or chosen)
        if any(isinstance(cause, _TIMEOUTS) and cause not in self._thrown for cause in causes):
            ids += self._events.timed_out_ids()
        for id in ids:
            self._events.skip(id)
        if ids:
            await self._events.save([])

"""The failures of steps that a replay must not undo."""

from __future__ import annotations

import logging
from collections import deque
from collections.abc import Awaitable, Callable

from ._data import Content
from ._errors import CallError, PermanentError
from ._failures import causes_of, chosen_error, shortened, text_of
from ._typed import InvalidValueError

_log = logging.getLogger("unibus")

REFUSALS = frozenset({"too-large", "too-many-steps", "queue-full", "invalid-value"})
_MAX_LENGTH = 2000
_REMEMBERED_ERRORS = 8


def failure_text(error: Exception) -> str:
    chosen = chosen_error(error)
    text = f"{chosen.code}\n{chosen.message}" if chosen else f"failed\n{text_of(error)}"
    return shortened(text, _MAX_LENGTH)


def kept_error(text: str) -> PermanentError:
    code, _, message = text.partition("\n")
    return InvalidValueError(code, message) if code == "invalid-value" else PermanentError(code, message)


class StepFailures:
    """The failures of one run. Any thread may use it.

    The refusal of a value is stored only when the handler goes on without that value. Otherwise it ends the job, and a retry with a
    corrected handler must run the step.
    """

    def __init__(self, label: str) -> None:
        self.fatal: Exception | None = None
        """Fails the whole run, whoever catches it."""
        self.has_handler = False
        """Is false while a test calls the steps of a fake directly, so that there is no run to fail."""
        self.unstored: dict[str, str] = {}
        """The texts by their stored names. A failure follows the note of its inner steps."""
        self._label = label
        self._thrown: deque[tuple[Exception, str]] = deque(maxlen=_REMEMBERED_ERRORS)

    def warn(self, name: str, refusal: CallError) -> None:
        _log.warning("the handler of %s has done the work of %r, but cannot store it: %s", self._label, name, refusal)

    def note_thrower(self, error: Exception, step: str) -> None:
        if self.step_of(error) is None:
            self._thrown.append((error, step))

    def step_of(self, error: BaseException) -> str | None:
        """Returns the innermost step whose work has raised an error or one of its causes."""
        thrown = self._thrown.copy()
        return next((step for cause in causes_of(error) for each, step in thrown if each is cause), None)

    async def store(self, store_step: Callable[[str, Content], Awaitable[Content]]) -> None:
        """Stores the noted failures. One that does not fit is left out, with a warning."""
        for name, text in self.unstored.copy().items():
            try:
                await store_step(name, Content(text.encode(), "text/plain"))
            except CallError as error:
                if error.code not in REFUSALS:
                    raise
                self.warn(name, error)
            self.unstored.pop(name, None)

    def verdict_on(self, error: Exception) -> Exception:
        """Returns the error that ends the run. It is permanent if another attempt would repeat finished work."""
        if self.fatal:
            return self.fatal
        texts = [text for text in self.unstored.values() if kept_error(text).code in REFUSALS]
        return kept_error(texts[-1]) if texts and not isinstance(chosen_error(error), PermanentError) else error

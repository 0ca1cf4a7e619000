"""The failures of steps that a handler cannot undo."""

from __future__ import annotations

import logging
from collections import deque

from ._errors import CallError, PermanentError
from ._failures import causes_of, chosen_error, shortened, text_of
from ._typed import InvalidValueError

_log = logging.getLogger("unibus")

_MAX_LENGTH = 2000
_REMEMBERED_ERRORS = 8


def failure_text(error: BaseException) -> str:
    chosen = chosen_error(error)
    text = f"{chosen.code}\n{chosen.message}" if chosen else f"failed\n{text_of(error)}"
    return shortened(text, _MAX_LENGTH)


def kept_error(text: str) -> PermanentError:
    code, _, message = text.partition("\n")
    return InvalidValueError(code, message) if code == "invalid-value" else PermanentError(code, message)


class StepFailures:
    """The failures of one run. Any thread may use it."""

    def __init__(self, label: str) -> None:
        self.fatal: Exception | None = None
        """Fails the whole run, whoever catches it."""
        self.has_handler = False
        """Is false while a test calls the steps of a fake directly, so that there is no run to fail."""
        self.spoiled: set[object] = set()
        """The steps inside which an operation has raised the fatal error. Their work may have caught it, so they store nothing."""
        self._label = label
        self._thrown: deque[tuple[BaseException, str]] = deque(maxlen=_REMEMBERED_ERRORS)

    def lose(self, step: str, error: CallError) -> CallError:
        """Fails the run, since a step has done its work, and the handler cannot get its outcome. Returns the error."""
        if self.has_handler:
            _log.warning("the handler of %s has done the work of %r, but cannot go on from it: %s", self._label, step, error)
            if self.fatal is None:
                self.fatal = error
        return error

    def note_thrower(self, error: BaseException, step: str) -> None:
        if self.step_of(error) is None:
            self._thrown.append((error, step))

    def step_of(self, error: BaseException) -> str | None:
        """Returns the innermost step whose work has raised an error or one of its causes."""
        thrown = self._thrown.copy()
        return next((step for cause in causes_of(error) for each, step in thrown if each is cause), None)

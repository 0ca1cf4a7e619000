"""What a queue would know of the undos of a fake job."""

from __future__ import annotations

from collections.abc import Callable, Collection

from .._operations import stored_name


class FakeUndos:
    def __init__(self, steps: Collection[str]) -> None:
        self.cause: Exception | None = None
        """The error with which the job ends after its undos. It is set once those have begun."""
        self._steps = steps
        self._owed: set[str] = set()
        self._working: set[str] = set()
        self._waiting_cancel: Callable[[], None] | None = None

    def owe(self, step: str) -> None:
        self._owed.add(step)
        self._working.add(step)

    def settle(self, step: str) -> None:
        self._working.discard(step)
        if not self._working and (cancel := self._waiting_cancel):
            self._waiting_cancel = None
            cancel()

    def delays(self, cancel: Callable[[], None]) -> bool:
        """Keeps a cancel until no step with an undo works. Returns false if none does now."""
        self._waiting_cancel = cancel if self._working else None
        return self._waiting_cancel is not None

    def end_run(self) -> None:
        for step in list(self._working):
            self.settle(step)

    def due(self) -> list[str]:
        return [step for step in self._steps if step in self._owed and stored_name(step, "undo") not in self._steps]

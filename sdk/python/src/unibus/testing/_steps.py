"""The steps of a fake job."""

from __future__ import annotations

from collections.abc import Mapping

from .._data import Content
from .._errors import CallError, UnibusError
from .._step_values import encode_step
from ._undos import FakeUndos

_MAX_STEPS = 1000


class FakeSteps:
    """Keeps in memory what a queue would store, within the same limits."""

    def __init__(self, values: Mapping[str, object]) -> None:
        self.values = {name: encode_step(name, value) for name, value in values.items()}
        self.undos = FakeUndos(self.values)
        self._waits: set[str] = set()

    def find(self, name: str) -> Content | None:
        if not 1 <= len(name) <= 256:
            raise UnibusError("invalid-params", "the name of a step has 1 to 256 characters")
        return self.values.get(name)

    def store(self, name: str, value: Content) -> Content:
        self._require_space()
        return self.values.setdefault(name, value)

    def count(self, wait: str) -> None:
        if wait not in self._waits:
            self._require_space()
        self._waits.add(wait)

    def _require_space(self) -> None:
        if len(self.values) + len(self._waits) >= (1 if self.undos.cause is None else 2) * _MAX_STEPS:
            raise CallError("too-many-steps", f"a job has at most {_MAX_STEPS} steps")

"""Counts the uses of each name in one run."""

from __future__ import annotations

from collections import Counter

from ._operations import RunOperation, stored_name


class StepNames:
    def __init__(self) -> None:
        self.holders: dict[str, RunOperation] = {}
        self._counts: Counter[str] = Counter()
        self._used_inside: dict[str, list[RunOperation]] = {}
        self._failed: dict[str, RunOperation] = {}  # for as long as another try can take over their inner steps

    def holds(self, operation: RunOperation) -> bool:
        return self.holders.get(operation.name) is operation

    def overlapping(self, operation: RunOperation) -> RunOperation | None:
        """Returns the open operation that has the same name, or has used it inside."""
        others = (step for step in self._used_inside.get(operation.name, ()) if self.holds(step) and step not in operation.outer)
        return self.holders.get(operation.name) or next(others, None)

    def is_repeated(self, name: str) -> bool:
        return self._counts[name] > 0

    def next_stored(self, name: str) -> str:
        return stored_name(name, self._counts[name] + 1)

    def take(self, operation: RunOperation) -> None:
        if failed := self._failed.pop(operation.name, None):
            for inner, count in failed.inner.items():
                self._counts[inner] = count
        operation.use = self._counts[operation.name] + 1
        stored = stored_name(operation.name, operation.use)
        operation.stored = stored_name(stored, "pause") if operation.kind == "pause" else stored
        self.holders[operation.name] = operation

    def count(self, operation: RunOperation) -> None:
        self._failed.pop(operation.name, None)
        self._raise_count(operation.outer, operation.name, self._counts[operation.name] + 1)

    def release(self, operation: RunOperation) -> None:
        """Frees a name. Unless `count` follows, its next use is another try."""
        del self.holders[operation.name]
        for name in operation.inner:
            self._used_inside[name].remove(operation)
        if operation.inner:
            self._failed[operation.name] = operation

    def inner_counts(self, step: RunOperation) -> str:
        """Returns the note for a replay that skips the operations inside a step. It is empty if there were none."""
        return "\n".join(f"{inner.encode().hex()} {self._counts[inner]}" for inner in step.inner)

    def skip_inner(self, around: tuple[RunOperation, ...], note: str) -> None:
        """Counts the names of a note as used inside these steps."""
        for inner, count in map(str.split, note.splitlines()):
            self._raise_count(around, bytes.fromhex(inner).decode(), int(count))

    def _raise_count(self, around: tuple[RunOperation, ...], name: str, count: int) -> None:
        for step in around:
            if self.holds(step) and name not in step.inner:
                step.inner[name] = self._counts[name]
                self._used_inside.setdefault(name, []).append(step)
        self._failed = {key: step for key, step in self._failed.items() if name not in step.inner}
        self._counts[name] = max(self._counts[name], count)

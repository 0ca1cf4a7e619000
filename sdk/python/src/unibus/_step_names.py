"""Counts the uses of each name in one run."""

from __future__ import annotations

from collections import Counter

from ._uses import StepUse, stored_name


class StepNames:
    def __init__(self) -> None:
        self.holders: dict[str, StepUse] = {}
        self._counts: Counter[str] = Counter()
        self._used_inside: dict[str, list[StepUse]] = {}
        self._failed: dict[str, StepUse] = {}  # for as long as another try can take over their inner steps

    def holds(self, use: StepUse) -> bool:
        return self.holders.get(use.name) is use

    def overlapping(self, use: StepUse) -> StepUse | None:
        """Returns the open use that has the same name, or has used it inside."""
        others = (step for step in self._used_inside.get(use.name, ()) if self.holds(step) and step not in use.outer)
        return self.holders.get(use.name) or next(others, None)

    def is_repeated(self, name: str) -> bool:
        return self._counts[name] > 0

    def next_stored(self, name: str) -> str:
        return stored_name(name, self._counts[name] + 1)

    def take(self, use: StepUse) -> None:
        if failed := self._failed.pop(use.name, None):
            for inner, count in failed.inner.items():
                self._counts[inner] = count
        use.stored = self.next_stored(use.name)
        self.holders[use.name] = use

    def count(self, use: StepUse) -> None:
        self._failed.pop(use.name, None)
        self._raise_count(use.outer, use.name, self._counts[use.name] + 1)

    def release(self, use: StepUse) -> None:
        """Frees a name. Unless `count` follows, its next use is another try."""
        del self.holders[use.name]
        for name in use.inner:
            self._used_inside[name].remove(use)
        if use.inner:
            self._failed[use.name] = use

    def inner_counts(self, step: StepUse) -> str:
        """Returns the note for a replay that skips the uses inside a step. It is empty if there were none."""
        return "\n".join(f"{inner.encode().hex()} {self._counts[inner]}" for inner in step.inner)

    def skip_inner(self, around: tuple[StepUse, ...], note: str) -> None:
        """Counts the names of a note as used inside these steps."""
        for inner, count in map(str.split, note.splitlines()):
            self._raise_count(around, bytes.fromhex(inner).decode(), int(count))

    def _raise_count(self, around: tuple[StepUse, ...], name: str, count: int) -> None:
        for step in around:
            if self.holds(step) and name not in step.inner:
                step.inner[name] = self._counts[name]
                self._used_inside.setdefault(name, []).append(step)
        self._failed = {key: step for key, step in self._failed.items() if name not in step.inner}
        self._counts[name] = max(self._counts[name], count)

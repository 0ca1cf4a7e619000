"""Keeps the submissions to a group in the order of their calls, while an earlier one still copies its content."""

from __future__ import annotations

import asyncio
from collections import OrderedDict
from collections.abc import Iterable

from ._submissions import Submission
from ._wire import Json

Group = tuple[str, str, str]
GroupLines = dict[Group, OrderedDict["GroupTurn", None]]
"""The submissions that are not written yet, by room, service and group."""


def groups_of(room: str, jobs: list[Json]) -> list[Group]:
    return [(room, str(job["service"]), str(job["group"])) for job in jobs if job.get("group") is not None]


class GroupTurn:
    """The place of one submission in each of its groups. The gateway's request ends it, if it has it as the param ``turn``."""

    def __init__(self, lines: GroupLines, groups: Iterable[Group]) -> None:
        self._lines = lines
        self._groups = set(groups)
        self._blocked = 0
        self._ready: asyncio.Future[None] | None = None
        for group in self._groups:
            if group in lines:
                self._blocked += 1
            lines.setdefault(group, OrderedDict())[self] = None

    def __enter__(self) -> GroupTurn:
        return self

    def __exit__(self, *error: object) -> None:
        self.end()

    async def wait(self, submission: Submission | None = None) -> None:
        if self._blocked:
            self._ready = asyncio.Future()
            await (submission.within(self._ready, "behind an earlier one of its group") if submission else self._ready)

    def end(self) -> None:
        while self._groups:
            line = self._lines[group := self._groups.pop()]
            was_first = next(iter(line)) is self
            del line[self]
            if not line:
                del self._lines[group]
            elif was_first:
                next(iter(line))._move_up()

    def _move_up(self) -> None:
        self._blocked -= 1
        if not self._blocked and self._ready and not self._ready.done():
            self._ready.set_result(None)


NO_TURN = GroupTurn({}, ())

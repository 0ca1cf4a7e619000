"""Reads the outcomes of a job's earlier runs in pages."""

from __future__ import annotations

import asyncio
import re
from collections import deque
from collections.abc import Awaitable, Callable

from ._wire import Json


class StepPages:
    """The pages of one run, of which it keeps the last two. It lives on the event loop."""

    def __init__(self, names: list[str], read: Callable[[int], Awaitable[Json]]) -> None:
        self._names = names
        self._read = read
        self._unread = {name: index for index, name in enumerate(names)}
        self._pages: deque[dict[str, Json]] = deque(maxlen=2)
        self._turn = asyncio.Lock()

    async def take(self, name: str) -> Json:
        """Returns an outcome once. If it is empty, the caller must ask the gateway."""
        if name in self._unread:
            async with self._turn:
                if name in self._unread:
                    offset = self._unread[name]
                    self.add(offset, await self._read(offset))
        return next((page.pop(name) for page in self._pages if name in page), {})

    def last_question(self, name: str) -> str | None:
        """Returns the step that holds the last question of a stored name."""
        pattern = re.compile(re.escape(name) + " ↻[0-9a-f]{32}")
        return next(filter(pattern.fullmatch, reversed(self._names)), None)

    def clear(self) -> None:
        """Frees the outcomes that nobody has taken, such as those inside a stored step."""
        self._pages.clear()

    def add(self, offset: int, page: Json) -> None:
        self._pages.append({outcome["name"]: outcome for outcome in page["outcomes"] if outcome["name"] in self._unread})
        for name in self._names[offset : offset + page["count"]]:
            self._unread.pop(name, None)

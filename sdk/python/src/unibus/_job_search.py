"""The search for jobs, which asks the gateway for one page after another."""

from __future__ import annotations

import logging
from collections import deque
from collections.abc import Awaitable, Callable

from . import _wire
from ._data import JobInfo
from ._wire import Json

_log = logging.getLogger("unibus")

_FIRST_PAGE = 100
_LATER_PAGES = 1000


class JobSearch:
    """The jobs that `Room.search_jobs` finds, newest first, for one reader. It reads on only as you iterate, and needs no closing."""

    def __init__(self, request: Callable[[str, Json], Awaitable[Json]], filters: Json, after: str | None, limit: int | None) -> None:
        if limit is not None and (not isinstance(limit, int) or limit < 0):
            raise ValueError(f"a limit is a number of jobs from 0 on, not {limit!r}")
        self.cursor: str | None = after
        """The place of the last job that you got. Give it to a search with the same filters as `after`, to go on from there."""
        self.loss: str | None = None
        """Read it after the loop. It says so if the queue has lost jobs early that this search might have found."""
        self._request = request
        self._filters = filters
        self._left = limit
        self._page: deque[Json] = deque()
        self._page_size = _FIRST_PAGE
        self._has_more = True

    def __aiter__(self) -> JobSearch:
        return self

    async def __anext__(self) -> JobInfo:
        if not self._page and self._has_more and self._left != 0:
            await self._fetch()
        if not self._page:
            raise StopAsyncIteration
        found = self._page.popleft()
        self.cursor = found["cursor"]
        return _wire.job(found)

    async def _fetch(self) -> None:
        limit = min(self._page_size, self._left or self._page_size)
        page = await self._request("jobs.search", self._filters | {"after": self.cursor, "limit": limit})
        self._page.extend(page["jobs"])
        self._page_size, self._has_more = _LATER_PAGES, "next" in page
        self._left = self._left and self._left - len(page["jobs"])
        self.loss = page.get("loss", self.loss)
        if self.loss and not self._has_more:
            _log.warning("a search for jobs may be incomplete: %s", self.loss)

"""Keeps a handler from starting on a job that the gateway has already taken back."""

from __future__ import annotations

import asyncio
import math
import time

_TURNS_TO_READ = 2  # of the event loop, until a line in the pipe has taken effect
_FRESH_SECONDS = 0.02


class StartGate:
    """The last handler may have held the loop for so long that the next job was handed back. So the loop reads before that one starts.

    Jobs that start in quick succession share one reading, since turns of the loop are a fifth of what a short job costs here.
    """

    def __init__(self) -> None:
        self._turn = asyncio.Lock()
        self._read_at = -math.inf

    async def enter(self) -> None:
        async with self._turn:
            if (now := time.monotonic()) - self._read_at > _FRESH_SECONDS:
                for _ in range(_TURNS_TO_READ):
                    await asyncio.sleep(0)
                self._read_at = now

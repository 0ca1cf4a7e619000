"""Waits for any number of results through a gateway that takes a limited number of waits."""

from __future__ import annotations

import asyncio
import contextlib

from ._errors import CallError, UnibusError, error_of
from ._gateway import Gateway
from ._slots import waiting_for
from ._wire import Json

_TURN_SECONDS = 2.0


class ResultWaits:
    """Lets waits stay in the gateway while it has space. Further ones take turns there, so that none depends on the end of another."""

    def __init__(self, gateway: Gateway, limit: int) -> None:
        self._gateway = gateway
        self._free = limit // 2  # a cancelled wait still counts in the gateway for a moment
        self._turns = asyncio.Semaphore(limit // 8)

    async def wait(self, params: Json) -> Json:
        """Takes the params of ``jobs.wait``, and the `service` of the job."""
        self._gateway.home.check()
        with waiting_for(params["room"], params.pop("service")):
            if self._free and (result := await self._stay(params)):
                return result
            timeout_ms = params.pop("timeout_ms")
            try:
                return await asyncio.wait_for(self._take_turns(params), timeout_ms and timeout_ms / 1000)
            except asyncio.TimeoutError:
                message = "the job has no result yet, and goes on: wait again"
                raise error_of({"message": message, "data": {"code": "deadline", "ran": "unknown"}}) from None

    async def _take_turns(self, params: Json) -> Json:
        result = None
        while result is None:
            async with self._turns:
                if not self._free:
                    with contextlib.suppress(asyncio.TimeoutError):
                        result = await asyncio.wait_for(self._ask(params), _TURN_SECONDS)
                    continue
            result = await self._stay(params)
        return result

    async def _stay(self, params: Json) -> Json | None:
        self._free -= 1
        try:
            return await self._ask(params)
        finally:
            self._free += 1

    async def _ask(self, params: Json) -> Json | None:
        """Returns `None` if the gateway has no space after all."""
        try:
            return await self._gateway.request("jobs.wait", params)
        except UnibusError as error:
            if error.code != "overloaded" or isinstance(error, CallError):
                raise
        if not params.get("timeout_ms"):  # or else the time-out would stand still
            await asyncio.sleep(_TURN_SECONDS)
        return None

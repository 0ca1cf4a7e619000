"""The address at which a gateway serves the metrics of a queue."""

from __future__ import annotations

import logging
from collections.abc import Generator
from types import TracebackType
from typing import Any

from ._errors import GatewayError, UnibusError
from ._gateway import Gateway
from ._wire import Json

_log = logging.getLogger("unibus")


class MetricsServer:
    """Serves ``/metrics`` until it or its bus is closed. ``await`` and ``async with`` wait until it listens."""

    def __init__(self, gateway: Gateway, room: str, address: str) -> None:
        self._gateway = gateway
        self._address = address
        self._listens = False
        self._exchange = gateway.begin("jobs.metrics", {"room": room, "listen": address})
        self._exchange.on_item = self._on_item
        self._exchange.on_error = self._on_error

    @property
    def address(self) -> str:
        """The host and the port. Once it listens, a port 0 is replaced by the one that it has got."""
        return self._address

    def __await__(self) -> Generator[Any, None, MetricsServer]:
        yield from self._until_listening().__await__()
        return self

    async def __aenter__(self) -> MetricsServer:
        return await self

    async def __aexit__(self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None) -> None:
        await self.aclose()

    async def aclose(self) -> None:
        """Frees the port."""
        await self._gateway.end(self._exchange)

    async def _until_listening(self) -> None:
        await self._gateway.until_open(self._exchange)
        await self._exchange.until(lambda: self._listens)
        if not self._listens:
            self._exchange.check()

    def _on_item(self, item: Json) -> None:
        self._address, self._listens = item["address"], True

    def _on_error(self, error: UnibusError) -> None:
        is_told = self._exchange.cancelled or isinstance(error, GatewayError) or (self._exchange.awaited and not self._listens)
        if not is_told and error.code != "closed":
            _log.error("the metrics at %s are no longer served: %s", self._address, error)

"""Starts a private gateway in place of each lost one, or connects again to the shared one."""

from __future__ import annotations

import asyncio
import logging
import time

from ._errors import GatewayError, UnibusError
from ._gateway import Gateway
from ._transport import Transport

_log = logging.getLogger("unibus")

_MAX_PAUSE_SECONDS = 5
_STEADY_SECONDS = 30  # after a gateway that has lived so long, the next starts without a pause


class Restarts:
    """Owns the task that does so, until `close`."""

    def __init__(self, gateway: Gateway, timeout: float | None) -> None:
        self.inviters: set[str] = set()
        """The endpoints whose invitations each gateway accepts."""
        self._gateway = gateway
        self._timeout = timeout
        self._lost = asyncio.Event()
        self._task = asyncio.create_task(self._run(), name="unibus restarts")
        gateway.on_lost = self._on_lost

    def close(self) -> None:
        self._gateway.on_lost = None
        self._task.cancel()

    def _on_lost(self, transport: Transport, how: str) -> None:
        _log.warning("%s, since the last one %s", transport.recovery, how)
        transport.kill()
        self._lost.set()

    async def _run(self) -> None:
        pause = 0
        while self._gateway.on_lost:
            began = time.monotonic()
            await self._lost.wait()
            self._lost.clear()
            if time.monotonic() - began > _STEADY_SECONDS:
                pause = 0
            await asyncio.sleep(pause)
            pause = min(pause + 1, _MAX_PAUSE_SECONDS)
            await self._start()

    async def _start(self) -> None:
        transport = self._gateway.transport
        try:
            await asyncio.wait_for(self._gateway.start(), self._timeout)
            _log.warning("connected again")
            if self.inviters:
                self._gateway.begin("invitations.accept", {"from": sorted(self.inviters)})
        except asyncio.TimeoutError:
            transport.give_up(f"did not connect within {self._timeout} s")
        except (UnibusError, OSError) as error:
            if isinstance(error, UnibusError) and error.code == "revoked":
                await self._gateway.close(GatewayError("gateway-lost", f"no gateway can connect any more: {error}"))
            elif isinstance(error, GatewayError) and error.code == "identity-mismatch":
                await self._gateway.close(error)
            else:
                _log.warning("the new gateway has failed: %s", error)
                await transport.stop()  # which lets it answer the other requests with its reason

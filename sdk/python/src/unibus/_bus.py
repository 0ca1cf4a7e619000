"""The connection of one identity to the bus."""

from __future__ import annotations

import asyncio
import os
from collections.abc import Generator, Iterable, Sequence
from types import TracebackType
from typing import Any

from . import _wire
from ._errors import GatewayError
from ._gateway import Gateway
from ._room import Room
from ._services import GRACE_SECONDS, Service
from ._streams import Stream
from ._values import Event, Invitation, InvitationString, Retention, RoomInfo
from ._wire import Json

_Path = str | os.PathLike[str]


def connect(
    profile: _Path | None = None,
    *,
    identity: _Path | None = None,
    url: str | None = None,
    ca: _Path | None = None,
    state: _Path | None = None,
    options: Sequence[str] = (),
    executable: _Path = "unibus",
    timeout: float | None = 120.0,
) -> Connecting:
    """Starts ``unibus gateway --stdio`` and connects. Use it with ``async with``, or await it and call `Bus.aclose` later.

    Args:
        profile: The name or file of a profile; by default that of ``UNIBUS_PROFILE``, or the one that ``unibus join`` made.
        identity: A seed file, instead of a profile.
        url: A node's URL.
        ca: A file with the authorities of the nodes' certificates.
        state: The state directory, which holds saved positions.
        options: Further options of ``unibus gateway``.
        executable: The command ``unibus``: a name on the ``PATH``, or a path.
        timeout: The seconds that the start may take. In a checkout, the first start builds the jar.
    """
    named = {"profile": profile, "identity": identity, "url": url, "ca": ca, "state": state}
    given = [f"--{name}={os.fspath(value)}" for name, value in named.items() if value is not None]
    return Connecting([os.fspath(executable), "gateway", "--stdio", *given, *options], timeout)


class Connecting:
    """The result of `connect`, for ``async with`` or ``await``."""

    def __init__(self, command: Sequence[str], timeout: float | None) -> None:
        self._command = command
        self._timeout = timeout

    def __await__(self) -> Generator[Any, None, Bus]:
        return self._connect().__await__()

    async def __aenter__(self) -> Bus:
        self._bus = await self
        return self._bus

    async def __aexit__(self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None) -> None:
        await self._bus.aclose()

    async def _connect(self) -> Bus:
        gateway = Gateway()
        try:
            return Bus(gateway, await asyncio.wait_for(gateway.start(self._command), self._timeout))
        except BaseException as error:
            gateway.kill()  # it has nothing to deliver
            await gateway.close()
            if isinstance(error, asyncio.TimeoutError):
                message = f"the gateway did not connect within {self._timeout} s: try `unibus status`, or give connect() a longer timeout"
                raise GatewayError("gateway-timeout", message) from None
            raise


class Bus:
    """One identity on the bus, for the event loop that connected it. The gateway reconnects by itself. Durations are seconds."""

    def __init__(self, gateway: Gateway, hello: Json) -> None:
        self.endpoint: str = hello["endpoint"]
        """The public name of this identity, by which others invite it."""
        self.version: str = hello["version"]
        """The version of the gateway."""
        self._gateway = gateway
        self._services: set[Service] = set()

    def __repr__(self) -> str:
        return f"<Bus {self.endpoint}>"

    async def room(self, room: str) -> Room:
        """Joins a room that this identity is a member of, by subject or id."""
        return self._room(await self._gateway.request("rooms.join", {"room": room}))

    async def create_room(
        self,
        subject: str | None = None,
        *,
        history: bool | Retention = False,
        queue: bool = False,
        encrypted: bool = True,
        name: str | None = None,
    ) -> Room:
        """Creates a room, in which this identity is an owner called `name`.

        A `queue` holds jobs, and keeps each until it has ended. `history` then gives its size, and how long it keeps ended jobs.
        """
        if queue:
            self._gateway.require_queues()
        kept: Json | bool | None = True if history else None
        if isinstance(history, Retention):
            kept = {"max_age_ms": _wire.millis(history.max_age), "max_bytes": history.max_bytes}
        params = {"subject": subject, "history": kept, "queue": queue, "encrypted": encrypted, "name": name}
        return self._room(await self._gateway.request("rooms.create", params))

    async def rooms(self) -> list[RoomInfo]:
        """Lists the rooms of this identity."""
        return [_wire.room(each) for each in (await self._gateway.request("rooms.list", {}))["rooms"]]

    async def leave(self, room: str) -> None:
        """Leaves a room, or declines an invitation to it."""
        await self._gateway.request("rooms.leave", {"room": room})

    async def invitations(self) -> list[Invitation]:
        """Lists the rooms that wait for `room` or `leave`."""
        return [_wire.invitation(each) for each in (await self._gateway.request("invitations.list", {}))["invitations"]]

    async def accept_invitations_from(self, *endpoints: str) -> None:
        """Joins the encrypted rooms that these endpoints invite to, from now on. `events` reports each as ``room-joined``."""
        await self._gateway.request("invitations.accept", {"from": endpoints})

    async def create_invitation_string(
        self,
        name: str,
        *,
        room: str | None = None,
        uses: int = 1,
        lifetime: float | None = None,
        admin: bool = False,
        urls: Iterable[str] | None = None,
    ) -> InvitationString:
        """Makes a string with which somebody joins the bus, and `room`, by ``unibus join``."""
        params = {"name": name, "room": room, "uses": uses, "lifetime_ms": _wire.millis(lifetime), "admin": admin}
        return _wire.invitation_string(await self._gateway.request("strings.create", params | {"urls": _wire.strings(urls)}))

    async def invitation_strings(self) -> list[InvitationString]:
        """Lists the invitation strings, without their secrets."""
        return [_wire.invitation_string(each) for each in (await self._gateway.request("strings.list", {}))["strings"]]

    async def revoke_invitation_string(self, id: str) -> InvitationString:
        """Makes an invitation string useless."""
        return _wire.invitation_string(await self._gateway.request("strings.revoke", {"id": id}))

    def events(self) -> Stream[Event]:
        """Reports connections, invitations, changes of members and losses."""
        return Stream(self._gateway, self._gateway.begin("events", {}), _wire.event)

    async def run(self) -> None:
        """Waits until the bus is closed, while its services work. Raises `GatewayError` if the gateway dies."""
        await self._gateway.until_closed()

    async def aclose(self) -> None:
        """Gives running handlers 5 s, hands their jobs back, lets what was published go out, and waits until the gateway has ended."""
        try:
            for service in list(self._services):
                service._withdraw()  # before any wait, since the loop may be cancelling the handlers too
            closer = asyncio.current_task()
            await asyncio.gather(*(service._close(GRACE_SECONDS, closer) for service in list(self._services)))
        finally:
            await self._gateway.close()

    def _room(self, wire: Json) -> Room:
        return Room(self._gateway, self._services, _wire.room(wire))

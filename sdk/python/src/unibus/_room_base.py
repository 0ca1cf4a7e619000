"""What all parts of a room share: its requests to the gateway, and its hook."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Iterable
from typing import Literal, TypeVar

from . import _wire
from ._connection import Connection, Link
from ._contents import Downloads
from ._data import RoomInfo
from ._hooks import NO_SCOPE, Operation, Scope, scope_of
from ._services import Handle, Service
from ._streams import Stream
from ._wire import Json

_T = TypeVar("_T")


class _RoomBase:
    def __init__(self, link: Link, info: RoomInfo) -> None:
        self.info = info
        self.id = info.id
        self.subject = info.subject
        self._downloads = Downloads(link, self._request, self._begin)
        self._link = link
        self._hook = link.settings.hook

    def _request(self, method: str, params: Json) -> Awaitable[Json]:
        return self._link.request(method, {"room": self.id, **params})

    def _begin(self, method: str, params: Json, parse: Callable[[Json], _T], *, confirming: bool = False) -> Stream[_T]:
        def begin(connection: Connection) -> Stream[_T]:
            return Stream(connection.gateway, connection.gateway.begin(method, {"room": self.id, **params}), parse, confirming=confirming)

        return self._link.on_loop(begin)

    def _offer(self, method: str, terms: Json, handle: Handle, error_details: bool = False) -> Service:
        offer = {"room": self.id, "confirms_end": True, **terms}
        return self._link.on_loop(lambda connection: Service(connection.gateway, method, offer, handle, connection.services, error_details))

    def _operation(self, kind: Literal["call", "serve", "submit", "work"], wire: Json) -> Operation:
        return Operation(kind=kind, room=self.subject, room_id=self.id, service=wire["service"], headers=dict(wire.get("headers", ())))

    def _with_headers(self, params: Json, operation: Operation) -> Json:
        return params | {"headers": operation.headers or None}

    def _handler_scope(self, kind: Literal["serve", "work"], item: Json, peer: str) -> Scope:
        if self._hook is None:
            return NO_SCOPE
        operation = self._operation(kind, item)
        operation.peer, operation.job_id, operation.attempt = peer, item.get("id"), item.get("attempt")
        return scope_of(self._hook, operation)


def offer_terms(service: str, description: str | None, concurrency: int, allow: Iterable[str] | None) -> Json:
    return {"service": service, "description": description, "concurrency": concurrency, "allow": _wire.strings(allow)}

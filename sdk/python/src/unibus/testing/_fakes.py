"""A call and a job that need no process."""

from __future__ import annotations

import uuid
from collections import deque
from collections.abc import Mapping
from types import MappingProxyType

from .. import _wire
from .._services import CallHandler, IncomingCall, JobHandler, answer
from .._values import Content, IncomingJob, Instance, Payload

_ENDPOINT = "UBMGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGNGPY"


class FakeCall(IncomingCall):
    """A call of the service ``test``, without a deadline, for one handler. `name` and `endpoint` are those of the caller."""

    def __init__(self, *parts: Payload, headers: Mapping[str, str] | None = None, name: str = "alice", endpoint: str | None = None) -> None:
        self.service: str = "test"
        self.caller: Instance = Instance(id="0" * 32, endpoint=endpoint or _ENDPOINT, name=name, mine=False, services=())
        self.headers: Mapping[str, str] = MappingProxyType({key.lower(): value for key, value in (headers or {}).items()})
        self.sent: list[Content] = []
        """The parts of the reply so far."""
        self._unread = deque(map(_content, parts))
        self._deadline = None
        self._whole = bytearray()

    async def __anext__(self) -> Content:
        if not self._unread:
            raise StopAsyncIteration
        return self._unread.popleft()

    async def send(self, content: Payload) -> None:
        """Adds a part to `sent`."""
        self.sent.append(_content(content))

    async def run(self, handler: CallHandler) -> Content:
        """Runs a handler, and returns its whole reply with the type of the first part. Raises what the handler raises."""
        if (last := await answer(handler, self)) is not None:
            await self.send(last)
        return Content(b"".join(part.data for part in self.sent), self.sent[0].type) if self.sent else Content(b"")


class FakeJob(IncomingJob):
    """A job of the service ``test``, with a random `id` by default. `name` and `endpoint` are those of the submitter."""

    def __init__(
        self, content: Payload, *, id: str | None = None, attempt: int = 1, name: str = "alice", endpoint: str | None = None
    ) -> None:
        body = _content(content)
        super().__init__(
            body.data,
            body.type,
            id=id or uuid.uuid4().hex,
            service="test",
            attempt=attempt,
            submitter=endpoint or _ENDPOINT,
            submitter_name=name,
        )

    async def run(self, handler: JobHandler) -> Content:
        """Runs a handler, and returns its result. Raises what the handler raises."""
        result = await handler(self)
        return _content("" if result is None else result)


def _content(payload: Payload) -> Content:
    return _wire.content({"type": "text/plain" if isinstance(payload, str) else "application/octet-stream", **_wire.payload(payload)})

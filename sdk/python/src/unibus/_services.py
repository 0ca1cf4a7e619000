"""Runs the handlers of calls and jobs."""

from __future__ import annotations

import asyncio
import contextvars
import logging
import time
from collections.abc import AsyncGenerator, AsyncIterable, AsyncIterator, Awaitable, Callable, Generator, Mapping
from types import MappingProxyType, TracebackType
from typing import Any

from . import _typed, _wire
from ._errors import CallError, GatewayError, PermanentError, RetryAfterError, UnibusError
from ._exchange import Exchange
from ._failures import chosen_error, describe, handler_task, is_cancelling, is_wrong_argument
from ._gateway import Gateway
from ._hooks import NO_SCOPE, Scope, ScopedHandler
from ._slots import SlotWatch
from ._streams import Reader
from ._values import ABSENT, Content, Instance, Payload
from ._wire import Json

_log = logging.getLogger("unibus")

GRACE_SECONDS = 5.0
_WHOLE_BYTES = 16 << 20

serving_gateway: contextvars.ContextVar[Gateway] = contextvars.ContextVar("serving_gateway")
"""The gateway that has brought the call or job of the current task."""


class IncomingCall:
    """A call as its handler gets it. ``async for`` gives the caller's parts as they come."""

    def __init__(self, gateway: Gateway, exchange: Exchange, wire: Json) -> None:
        self.service: str = wire["service"]
        self.caller: Instance = _wire.instance(wire["caller"])
        self.headers: Mapping[str, str] = MappingProxyType(wire["headers"])
        self._deadline: float | None = time.monotonic() + wire["time_left_ms"] / 1000 if "time_left_ms" in wire else None
        self._gateway = gateway
        self._exchange = exchange
        self._reader = Reader(gateway, exchange)
        self._whole = bytearray()

    @property
    def time_left(self) -> float | None:
        """The seconds until the caller's deadline, if it has one."""
        return None if self._deadline is None else max(0.0, self._deadline - time.monotonic())

    def __aiter__(self) -> AsyncIterator[Content]:
        return self

    async def __anext__(self) -> Content:
        return _wire.content(await self._reader.take())

    async def read(self) -> bytes:
        """Returns all that the caller sends, up to 16 MiB. Iterate to take more."""
        async for part in self:
            self._whole += part.data
            if len(self._whole) > _WHOLE_BYTES:
                raise CallError("too-large", f"the worker reads at most {_WHOLE_BYTES} bytes whole")
        return bytes(self._whole)

    async def text(self) -> str:
        """Returns `read` as text."""
        return Content(await self.read()).text

    async def json(self) -> Any:
        """Returns `read` as a JSON value. Raises `ValueError` if it is not JSON."""
        return Content(await self.read()).json()

    async def send(self, content: Payload | None = None, *, json: object = ABSENT) -> None:
        """Sends a part of the reply, and waits until the caller has room for more."""
        await self._gateway.request("send", {"stream": self._exchange.id, **_wire.payload(content, json)})

    async def finish(self) -> None:
        """Ends the reply, while the handler goes on reading. Only a caller with `half_close` sees that before the handler returns."""
        if self._gateway.has_half_close:  # an older gateway would end the whole call
            await self._gateway.request("finish", {"stream": self._exchange.id, "half_close": True})


CallHandler = Callable[[IncomingCall], Awaitable[Payload | None] | AsyncIterable[Payload]]
"""An async function that returns the reply, or an async generator that yields its parts."""

_Values = Awaitable[object] | AsyncIterable[object]
ValueCallHandler = Callable[[IncomingCall], _Values] | Callable[[IncomingCall, Any], _Values]
"""A handler that may also take a typed input, and return a value for JSON."""

Handle = Callable[[Gateway, Exchange, Json], Awaitable[Json]]


async def answer(handler: Callable[..., object], call: IncomingCall, scope: Scope = NO_SCOPE, input: object = None) -> Payload | None:
    if isinstance(handler, ScopedHandler):
        return _wire.sendable(await handler(call, scope, input))
    with scope:
        return _wire.replyable(await _reply(handler, call, input))


async def _reply(handler: Callable[..., object], call: IncomingCall, input: object) -> object:
    reply = handler(call) if input is None else handler(call, _typed.parse_input(await call.read(), input))
    if isinstance(reply, Awaitable):
        return await reply
    if not isinstance(reply, AsyncIterable):
        raise TypeError(f"the handler of {call.service!r} must be declared with `async def`, or be wrapped in unibus.in_thread()")
    try:
        async for part in reply:
            await call.send(_wire.replyable(part))
    finally:
        if isinstance(reply, AsyncGenerator):
            await reply.aclose()
    return None


def _handler_error(error: CallError) -> Json:
    fields = {"code": error.code, "message": error.message, "permanent": isinstance(error, PermanentError)}
    return {**fields, "retry_after_ms": _wire.millis(max(error.delay, 0))} if isinstance(error, RetryAfterError) else fields


def _stop(handler: asyncio.Task[None], incoming: Exchange) -> None:
    incoming.is_stopping = True
    handler.cancel()


class Service:
    """An offer that lasts until it or its bus is closed. ``await`` and ``async with`` wait until it is in effect.

    Each call or job has a task, which is cancelled when nobody wants its outcome any more. Its slot is free when the task has ended.
    """

    def __init__(self, gateway: Gateway, method: str, offer: Json, handle: Handle, owner: set[Service], error_details: bool) -> None:
        self.name: str = offer["service"]
        self._gateway = gateway
        self._handle = handle
        self._owner = owner
        self._error_details = error_details
        self._slots = SlotWatch(offer) if method == "work" else None
        self._context = contextvars.copy_context()
        self._context.run(serving_gateway.set, gateway)
        self._tasks: dict[asyncio.Task[None], Exchange] = {}
        self._exchange = gateway.begin(method, offer)
        self._exchange.on_item = self._on_item
        self._exchange.on_error = self._on_error
        owner.add(self)

    def __await__(self) -> Generator[Any, None, Service]:
        yield from self._gateway.until_open(self._exchange).__await__()
        return self

    async def __aenter__(self) -> Service:
        return await self

    async def __aexit__(self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None) -> None:
        await self.aclose()

    async def run(self) -> None:
        """Waits until the service is closed. Raises if it ends otherwise, as when this member is removed."""
        await self._exchange.until()
        if not self._exchange.cancelled:
            self._exchange.check()

    async def aclose(self, grace: float = GRACE_SECONDS) -> None:
        """Withdraws the offer, gives running handlers `grace` seconds, and then cancels them. A queue gets their jobs back."""
        await self._close(grace, asyncio.current_task())

    def _withdraw(self) -> None:
        self._gateway.cancel(self._exchange)

    async def _close(self, grace: float, closer: asyncio.Task[Any] | None) -> None:
        self._gateway.home.check()
        spared = {closer}  # a handler may close its own service
        try:
            await self._gateway.end(self._exchange)
            if running := self._tasks.keys() - spared:
                await asyncio.wait(running, timeout=grace)
        finally:
            for task in self._tasks.keys() - spared:
                _stop(task, self._tasks[task])
        if running := self._tasks.keys() - spared:
            await asyncio.wait(running, timeout=GRACE_SECONDS)
        for task in self._tasks.keys() - spared:  # such as a thread that is stuck in I/O
            self._gateway.cancel(self._tasks[task])

    def _on_item(self, item: Json) -> None:
        incoming = self._gateway.adopt(item["stream"])
        task = self._context.run(handler_task, self._serve(incoming, item), name=f"unibus {self.name} {incoming.id}")
        incoming.on_error = lambda _: _stop(task, incoming)
        self._tasks[task] = incoming
        task.add_done_callback(lambda _: self._on_done(task, incoming))

    def _on_done(self, task: asyncio.Task[None], incoming: Exchange) -> None:
        self._gateway.cancel(incoming)  # no effect after a finish
        self._gateway.release(incoming)
        del self._tasks[task]
        self._retire()

    def _on_error(self, error: UnibusError) -> None:
        is_told = self._exchange.cancelled or isinstance(error, GatewayError) or (self._exchange.awaited and not self._exchange.opened)
        if not is_told:
            _log.error("the service %r has ended: %s", self.name, error)
        self._retire()

    def _retire(self) -> None:
        if self._exchange.ended and not self._tasks:
            self._owner.discard(self)

    async def _serve(self, incoming: Exchange, item: Json) -> None:
        if self._slots:
            self._slots.enter()
        try:
            try:
                outcome = await self._handle(self._gateway, incoming, item)
                await self._finish_with_result(incoming, outcome)
            except Exception as error:
                if (chosen := chosen_error(error)) is None:
                    raise
                if isinstance(chosen, _typed.InvalidValueError):
                    if chosen.code == "invalid-value" and "caller" in item:  # a call needs no code that prevents a retry
                        raise
                    _log.warning("the handler of %r has failed: %s", self.name, chosen)
                await self._finish(incoming, {"error": _handler_error(chosen)})
        except (Exception, asyncio.CancelledError) as error:
            if isinstance(error, asyncio.CancelledError) and (incoming.error or is_cancelling()):
                raise
            try:
                told = {"message": describe(error, self._error_details), "permanent": is_wrong_argument(error)}
                await self._finish(incoming, {"error": told})
            except UnibusError:
                pass  # the other side has gone
            finally:
                if not (incoming.error and isinstance(error, UnibusError)):
                    job = f" in attempt {item['attempt']} of job {item['id']}" if "attempt" in item else ""
                    _log.error("the handler of %r has failed%s", self.name, job, exc_info=error)

    async def _finish_with_result(self, incoming: Exchange, outcome: Json) -> None:
        try:
            await self._finish(incoming, outcome)
        except UnibusError as error:
            if error.code == "invalid-params":
                raise _typed.InvalidValueError("invalid-value", f"the result is refused: {error.message}") from error
            raise

    async def _finish(self, incoming: Exchange, outcome: Json) -> None:
        await self._gateway.request("finish", {"stream": incoming.id, **outcome})
        self._gateway.release(incoming)

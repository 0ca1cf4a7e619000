"""Streams of messages, events and the parts of calls."""

from __future__ import annotations

import asyncio
import functools
from collections.abc import AsyncIterator, Callable, Generator
from types import TracebackType
from typing import Any, Generic, TypeVar

from . import _wire
from ._data import ABSENT, Content, Instance, Payload
from ._errors import UnibusError
from ._exchange import Exchange
from ._gateway import Gateway
from ._hooks import DetachedScope
from ._wire import Json

_T = TypeVar("_T")
_StreamT = TypeVar("_StreamT", bound="Stream[Any]")

_ACK_EVERY = 64  # a quarter of the gateway's window


class Reader:
    """Takes the items of an exchange and acknowledges them: as they are taken, or, if `confirming`, when the next is asked for."""

    def __init__(self, gateway: Gateway, exchange: Exchange, *, confirming: bool = False) -> None:
        self._gateway = gateway
        self._exchange = exchange
        self._confirming = confirming
        self._taken = 0
        self._acknowledged = 0
        self._waiting = False
        self._taker: asyncio.Task[Any] | None = None  # the first of this turn of the loop
        self.was_left = False
        """A loop has ended the stream early, so its end must not look like that of a complete one."""

    async def take(self, timeout: float | None = None) -> Json:
        self._gateway.home.check()
        exchange = self._exchange
        if self._waiting:
            raise RuntimeError("another task or thread is already reading this stream")
        if self._confirming:
            self._confirm_seen()
        self._waiting = True
        try:
            await (exchange.until(self._is_ready) if timeout is None else exchange.at_most(timeout, self._is_ready))
        finally:
            self._waiting = False
        if exchange.cancelled:
            if self.was_left:
                raise UnibusError(
                    "cancelled",
                    "this stream has ended early, when a loop or block over it was left, as after a break or a time-out: "
                    "read it within one `async with` or `with` block, or wait for a read with asyncio.wait, which cancels nothing",
                )
            raise StopAsyncIteration
        if not exchange.items:
            if exchange.half_closed:
                raise StopAsyncIteration
            if not exchange.ended:
                raise TimeoutError(f"nothing has come within {timeout} s")
            exchange.check()
            raise StopAsyncIteration
        item = exchange.items.popleft()
        self._taken += 1
        if self._confirming and "loss" in item:
            if self._acknowledged == self._taken - 1:
                self.acknowledge()
            raise UnibusError("messages-lost", item["loss"])
        if self._confirming and self._taker is None:
            self._taker = asyncio.current_task()
            self._gateway.home.loop.call_soon(setattr, self, "_taker", None)
        if not self._confirming and (not exchange.items or self._taken - self._acknowledged >= _ACK_EVERY):
            self.acknowledge()
        return item

    def _confirm_seen(self) -> None:
        """Confirms nothing if another task has only just read, as in a ``gather`` of reads."""
        if self._taker in (None, asyncio.current_task()):
            self.acknowledge()
        elif not self._exchange.items:
            self._gateway.acknowledge(self._exchange, self._taken, self._acknowledged)  # only opens the window

    def put_back(self, item: Json) -> None:
        """Undoes the last `take`, whose reader has gone."""
        self._exchange.items.appendleft(item)
        self._taken -= 1

    def is_unfinished(self) -> bool:
        """Returns whether the stream is open, has failed, or has items that were not taken."""
        exchange = self._exchange
        return not exchange.cancelled and bool(exchange.items or (exchange.result is None and not exchange.half_closed))

    def _is_ready(self) -> bool:
        return bool(self._exchange.items) or self._exchange.cancelled or self._exchange.half_closed

    def acknowledge(self) -> None:
        if self._taken > self._acknowledged and not (self._exchange.cancelled or self._exchange.ended):
            self._acknowledged = self._taken
            self._gateway.acknowledge(self._exchange, self._taken)


class Stream(Generic[_T]):
    """Values for one reader, collected from the moment the stream is made. ``await`` and ``async with`` wait until it is in effect.

    A stream ends with its ``async with`` block, or, without one, when its ``async for`` loop is left. If it was not complete then,
    a later loop fails as ``cancelled``. Cancelling ``anext(stream)`` loses nothing and leaves it open.
    """

    def __init__(self, gateway: Gateway, exchange: Exchange, parse: Callable[[Json], _T], *, confirming: bool = False) -> None:
        self._gateway = gateway
        self._exchange = exchange
        self._parse = parse
        self._reader = Reader(gateway, exchange, confirming=confirming)
        self._in_block = False
        self._was_cut_by_block = False

    def __await__(self: _StreamT) -> Generator[Any, None, _StreamT]:
        yield from self._gateway.until_open(self._exchange).__await__()
        return self

    async def __aenter__(self: _StreamT) -> _StreamT:
        self._begin_reading()
        self._in_block = True
        return await self

    async def __aexit__(self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None) -> None:
        self._was_cut_by_block |= self._reader.is_unfinished()
        if kind is None:
            self._reader.acknowledge()
            await self.aclose()
        else:
            self._gateway.cancel(self._exchange)

    def __aiter__(self) -> AsyncIterator[_T]:
        self._begin_reading()
        return self if self._in_block else _OwningIterator(self)

    def _begin_reading(self) -> None:
        """Makes a loop fail that begins after the block. One that another task had begun just ends with the block."""
        self._reader.was_left |= self._was_cut_by_block

    def _leave_loop(self) -> None:
        """Ends the stream for a loop without a block. Safe in a finalizer."""
        self._reader.was_left |= self._reader.is_unfinished()
        self._gateway.abandon(self._exchange)

    async def __anext__(self) -> _T:
        return self._parse(await self._reader.take())

    async def next(self, timeout: float | None = None) -> _T:
        """Returns the next value like ``anext(stream)``. After `timeout` seconds it raises `TimeoutError`, and the stream stays open."""
        return self._parse(await self._reader.take(timeout))

    def confirm(self) -> None:
        """Confirms the messages that were read, so that a saved position moves past them. On other streams it has no effect."""
        self._gateway.home.check()
        self._reader.acknowledge()

    async def aclose(self) -> None:
        """Ends the stream, without confirming the last message."""
        await self._gateway.end(self._exchange)

    def __del__(self) -> None:
        self._gateway.abandon(self._exchange)


class _OwningIterator(Generic[_T]):
    """Ends a stream when its loop is left. Python tells an iterator of ``break`` only by dropping it.

    A cancelled read ends the stream too, since it looks like a cancelled loop.
    """

    def __init__(self, stream: Stream[_T]) -> None:
        self._stream = stream
        self._owns = True

    def __aiter__(self) -> AsyncIterator[_T]:
        return self

    async def __anext__(self) -> _T:
        try:
            return await anext(self._stream)
        except BaseException as error:
            self._owns = not (isinstance(error, StopAsyncIteration) and self._stream._exchange.half_closed)
            self._abandon()  # the traceback keeps this iterator alive
            raise

    def _abandon(self) -> None:
        if self._owns:
            self._stream._leave_loop()

    def __del__(self) -> None:
        self._abandon()


def _leave_with_reply(scope: DetachedScope, result: Json) -> None:
    scope.operation.peer = result.get("worker", {}).get("endpoint")
    scope.leave()


class ReplyStream(Stream[Content]):
    """The parts of a reply as they come. Ending the stream early cancels the call."""

    def __init__(self, gateway: Gateway, exchange: Exchange, scope: DetachedScope | None = None) -> None:
        super().__init__(gateway, exchange, _wire.content)
        if scope:
            exchange.on_result = functools.partial(_leave_with_reply, scope)
            exchange.on_error = scope.leave

    @property
    def worker(self) -> Instance | None:
        """The instance that has answered, once the reply is complete."""
        worker = (self._exchange.result or {}).get("worker")
        return _wire.instance(worker) if worker else None


class Call(ReplyStream):
    """A call in which both sides send parts. Read meanwhile if the worker answers meanwhile, or both sides come to wait."""

    async def send(self, content: Payload | None = None, *, json: object = ABSENT) -> None:
        """Sends a part, and waits until the worker has room for more."""
        await self._say("send", _wire.either(content, json))

    async def finish(self, content: Payload | None = None, *, json: object = ABSENT) -> None:
        """Tells the worker that nothing follows `content`. The reply can still be read."""
        await self._say("finish", _wire.either(content, json))

    async def ended(self) -> None:
        """Waits until the handler has returned, and discards the parts that were not read. Raises if the call has failed."""
        while await anext(self, None) is not None:
            pass
        await self._exchange.until()
        self._exchange.check()

    @functools.cached_property
    def _order_lock(self) -> asyncio.Lock:
        return asyncio.Lock()

    async def _say(self, method: str, content: Payload | None) -> None:
        exchange, body = self._exchange, _wire.payload(content)
        async with self._order_lock:  # a new part must not pass those that have waited for the call to begin
            await exchange.until(lambda: not exchange.unwritten)
        try:
            await self._gateway.request(method, {"stream": exchange.id, **body})
        except UnibusError as error:
            exchange.check()  # the end of the call is the better reason
            is_over = exchange.ended or error.code in ("ended", "unknown-stream")
            if content is not None or not is_over:  # a worker may reply before its caller has finished
                raise

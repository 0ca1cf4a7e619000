"""Streams that block their reader."""

from __future__ import annotations

from collections.abc import Iterator
from types import TracebackType
from typing import Any, Generic, TypeVar

from .. import _streams
from .._data import Content, Instance
from .._wire import Json
from ._twins import _LoopBound, blocking

_T = TypeVar("_T")
_StreamT = TypeVar("_StreamT", bound="Stream[Any]")


class Stream(_LoopBound[_streams.Stream[_T]]):
    """Values for one reader at a time, collected from the moment the stream is made. Any thread may close it.

    A stream ends with its ``with`` block, or, without one, when its ``for`` loop is left. If it was not complete then, a later loop
    fails as ``cancelled``.
    """

    def __init__(self, twin: _streams.Stream[_T]) -> None:
        super().__init__(twin, twin._gateway.home)
        if not isinstance(twin, _streams.ReplyStream):  # a call may have to wait until this thread has read earlier ones
            self._run(lambda: twin)

    def __enter__(self: _StreamT) -> _StreamT:
        self._run(self._twin.__aenter__)
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None) -> None:
        self._end(lambda: self._twin.__aexit__(kind, error, traceback))

    def __iter__(self) -> Iterator[_T]:
        self._twin._begin_reading()
        return self if self._twin._in_block else _OwningIterator(self)

    def __next__(self) -> _T:
        return self.next()

    def next(self, timeout: float | None = None) -> _T:
        """Returns the next value like ``next(stream)``. After `timeout` seconds it raises `TimeoutError`, and the stream stays open."""
        reader = self._twin._reader
        taken: list[Json] = []

        async def take() -> None:
            taken.append(await reader.take(timeout))

        try:
            self._run(take)
        except StopAsyncIteration:
            raise StopIteration from None
        except BaseException:  # such as Ctrl-C or a time-out of gevent, just when a value has come
            if not self._home.forked:
                self._home.loop.call_soon_threadsafe(lambda: reader.put_back(taken[0]) if taken else None)
            raise
        return self._twin._parse(taken[0])

    def confirm(self) -> None:
        """Confirms the messages that were read, so that a saved position moves past them. On other streams it has no effect."""

        async def confirm() -> None:
            self._twin.confirm()

        self._run(confirm)

    def close(self) -> None:
        """Ends the stream, without confirming the last message."""
        self._end(self._twin.aclose)


class _OwningIterator(Generic[_T]):
    """Ends a stream when its loop is left. It is no generator, which would report a normal end after a failed read."""

    def __init__(self, stream: Stream[_T]) -> None:
        self._stream = stream
        self._owns = False

    def __iter__(self) -> Iterator[_T]:
        return self

    def __next__(self) -> _T:
        self._owns = True
        try:
            return self._stream.next()
        except BaseException as error:
            self._owns = not (isinstance(error, StopIteration) and self._stream._twin._exchange.half_closed)
            self._abandon()  # the traceback keeps this iterator alive
            raise

    def _abandon(self) -> None:
        if self._owns:
            self._stream._twin._leave_loop()

    def __del__(self) -> None:
        self._abandon()


class ReplyStream(Stream[Content]):
    """The parts of a reply as they come. Ending the stream early cancels the call."""

    _twin: _streams.ReplyStream

    @property
    def worker(self) -> Instance | None:
        """The instance that has answered, once the reply is complete."""
        return self._twin.worker


class Call(ReplyStream):
    """A call in which both sides send parts. If the worker answers meanwhile, read in turn or on another thread."""

    send = blocking(_streams.Call.send)
    finish = blocking(_streams.Call.finish)
    ended = blocking(_streams.Call.ended)

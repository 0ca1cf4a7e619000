"""The pieces of a content, for both the asynchronous and the blocking API."""

from __future__ import annotations

from collections.abc import AsyncIterable, AsyncIterator, Callable, Iterable, Iterator

ChunkSource = Callable[[], AsyncIterable[bytes] | Iterable[bytes]]


class Chunks:
    """The pieces of a job or a result. Read them with ``async for``, or with ``for`` if they have come through `unibus.sync`."""

    def __init__(self, source: ChunkSource) -> None:
        self._source = source

    def __aiter__(self) -> AsyncIterator[bytes]:
        return _ChunkIterator(self._source)

    def __iter__(self) -> Iterator[bytes]:
        chunks = self._source()
        if isinstance(chunks, AsyncIterable):
            raise TypeError("these chunks have come through the asynchronous API: read them with `async for`")
        return iter(chunks)


class _ChunkIterator:
    """Opens its source at the first read. It is no generator, which would report a normal end after a failed or cancelled read."""

    def __init__(self, source: ChunkSource) -> None:
        self._source = source
        self._chunks: AsyncIterator[bytes] | None = None

    def __aiter__(self) -> AsyncIterator[bytes]:
        return self

    async def __anext__(self) -> bytes:
        if self._chunks is None:
            chunks = self._source()
            self._chunks = aiter(chunks) if isinstance(chunks, AsyncIterable) else _each(chunks)
        return await anext(self._chunks)

    async def aclose(self) -> None:
        self._chunks = _each(())  # a stream ends when its iterator is dropped


async def _each(chunks: Iterable[bytes]) -> AsyncIterator[bytes]:
    for chunk in chunks:
        yield chunk

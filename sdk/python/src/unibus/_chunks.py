"""The pieces of a content, for both the asynchronous and the blocking API."""

from __future__ import annotations

from collections.abc import AsyncIterable, AsyncIterator, Callable, Iterable, Iterator

ChunkSource = Callable[[], AsyncIterable[bytes] | Iterable[bytes]]


class Chunks:
    """The pieces of a job or a result. Read them with ``async for``, or with ``for`` if they have come through `unibus.sync`."""

    def __init__(self, source: ChunkSource) -> None:
        self._source = source

    async def __aiter__(self) -> AsyncIterator[bytes]:
        chunks = self._source()
        if isinstance(chunks, AsyncIterable):
            async for chunk in chunks:
                yield chunk
        else:
            for chunk in chunks:
                yield chunk

    def __iter__(self) -> Iterator[bytes]:
        chunks = self._source()
        if isinstance(chunks, AsyncIterable):
            raise TypeError("these chunks have come through the asynchronous API: read them with `async for`")
        return iter(chunks)

"""Stored files, and the temporary files through which bytes reach the gateway."""

from __future__ import annotations

import contextlib
import functools
import os
import tempfile
from collections.abc import AsyncIterable, Awaitable, Callable, Iterable, Iterator
from pathlib import Path
from typing import IO

from . import _wire
from ._connection import Link
from ._data import StoredFile
from ._platform import DIRECTORY_ENDINGS
from ._streams import Stream
from ._wire import Json

RoomRequest = Callable[[str, Json], Awaitable[Json]]

_HELD_BYTES = 64 << 20


class Files:
    """The stored files of a room, from `Room.files`. A `name` may be an id, and otherwise means its sender's newest file."""

    def __init__(self, link: Link, request: RoomRequest, read: Callable[[str], Stream[bytes]]) -> None:
        self._link = link
        self._request = request
        self._read = read

    async def put(
        self,
        source: str | os.PathLike[str] | bytes | IO[bytes] | Iterable[bytes] | AsyncIterable[bytes],
        *,
        name: str | None = None,
        type: str | None = None,
        keep: float | None = None,
    ) -> StoredFile:
        """Stores a file, and announces it in the room.

        Args:
            source: A path; or bytes, an open file or chunks, which are first copied into a temporary file.
                With asyncio, another thread reads a source that is not asynchronous.
            name: The name that members see. Only a path has a default.
            type: The media type, which is guessed from the name by default.
            keep: The seconds for which it stays. The default is 7 days, or the age of the room's history if that is longer.
        """

        async def store(path: str, name: str) -> StoredFile:
            return _wire.file(await self._request("files.put", {"path": path, "name": name, "type": type, "keep_ms": _wire.millis(keep)}))

        if isinstance(source, str | os.PathLike):
            return await store(absolute(source), Path(source).name if name is None else name)
        if name is None:
            raise TypeError("a file that is no path needs name=")
        with Copies(self._link) as copies:
            return await store(await copies.of(source), name)

    async def get(self, name: str, to: str | os.PathLike[str] = ".") -> Path:
        """Downloads a file, and returns its path. A file `to` is replaced. In a directory, it gets a safe name and replaces nothing."""
        return Path((await self._request("files.get", {"name": name, "path": absolute(to)}))["path"])

    def read(self, name: str) -> Stream[bytes]:
        """Reads a file as verified chunks. The stream raises if it cannot reach the end."""
        return self._read(name)

    async def find(self, name: str) -> StoredFile:
        """Describes a file. Fails as ``file-not-found``, or as ``file-ambiguous`` if several members have used the name."""
        return _wire.file(await self._request("files.get", {"name": name}))

    async def delete(self, name: str) -> None:
        """Deletes a file. Only its sender and the room's owners may."""
        await self._request("files.delete", {"name": name})

    async def list(self, *, all: bool = False) -> list[StoredFile]:
        """Returns the files that this member can read, oldest first. With `all`, returns all that takes space, of every `kind`."""
        return [_wire.file(each) for each in (await self._request("files.list", {"all": all or None}))["files"]]


def absolute(path: str | os.PathLike[str]) -> str:
    """Resolves a path here, since the gateway does not follow this program's directory. A final slash stays."""
    return str(Path(path).absolute()) + ("/" if os.fspath(path).endswith(DIRECTORY_ENDINGS) else "")


class Copies:
    """Temporary files, which last until the end of the ``with`` block."""

    def __init__(self, link: Link) -> None:
        self._link = link
        self._paths: list[Path] = []
        self._unwritten: list[tuple[str, bytes | memoryview]] = []

    def __enter__(self) -> Copies:
        return self

    def __exit__(self, *error: object) -> None:
        for path in self._paths:
            path.unlink(missing_ok=True)

    @property
    def holds_much(self) -> bool:
        return sum(len(data) for _, data in self._unwritten) > _HELD_BYTES

    def reserve(self, data: bytes | bytearray | memoryview) -> str:
        """Returns the path that has these bytes after `complete`. A buffer that may change is copied at once."""
        with self._create() as copy:
            if (view := memoryview(data)).readonly or view.nbytes <= _HELD_BYTES:
                self._unwritten.append((copy.name, view if view.readonly else bytes(view)))
            else:
                copy.write(data)
            return copy.name

    async def complete(self) -> None:
        while self._unwritten:
            path, data = self._unwritten.pop()
            with open(path, "r+b") as copy:  # noqa: ASYNC230 - it must be closed before a cancellation deletes it
                await self._link.off_loop(functools.partial(_write, data, copy))

    async def of(self, source: bytes | bytearray | memoryview | IO[bytes] | Iterable[bytes] | AsyncIterable[bytes]) -> str:
        """Copies a source, and returns the path. A cancellation closes the file, which stops the thread at its next write."""
        if isinstance(source, bytearray | memoryview):
            path = self.reserve(source)
            await self.complete()
            return path
        with self._create() as copy:
            if isinstance(source, AsyncIterable):
                async for chunk in source:
                    await self._link.off_loop(functools.partial(_write, chunk, copy))
            else:
                await self._link.off_loop(functools.partial(_write, source, copy))
            return copy.name

    @contextlib.contextmanager
    def _create(self) -> Iterator[IO[bytes]]:
        with tempfile.NamedTemporaryFile(prefix="unibus-", delete=False) as copy:
            self._paths.append(Path(copy.name))
            yield copy


def _write(source: bytes | bytearray | memoryview | IO[bytes] | Iterable[bytes], target: IO[bytes]) -> None:
    if isinstance(source, bytes | bytearray | memoryview):
        target.write(source)
    elif hasattr(source, "read"):
        while chunk := source.read(1 << 20):
            target.write(chunk)
    else:
        target.writelines(source)

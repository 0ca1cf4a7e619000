"""Stored files, and the contents of jobs that are files."""

from __future__ import annotations

import contextlib
import os
import tempfile
from collections.abc import AsyncIterable, Awaitable, Callable, Iterable, Iterator
from pathlib import Path
from typing import IO

from . import _wire
from ._errors import UnibusError
from ._streams import Stream
from ._values import Content, JobPayload, StoredFile
from ._wire import Json

RoomRequest = Callable[[str, Json], Awaitable[Json]]

_RECORD_BYTES = 896 << 10
_LOADED_BYTES = 16 << 20


class Files:
    """The stored files of a room, from `Room.files`. A `name` may be an id, and otherwise means its sender's newest file."""

    def __init__(self, request: RoomRequest, read: Callable[[str], Stream[bytes]]) -> None:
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
            source: A path; or bytes, an open file or chunks, which this thread first copies into a temporary file.
            name: The name that members see. Only a path has a default.
            type: The media type, which is guessed from the name by default.
            keep: The seconds for which it stays. The default is 7 days, or the age of the room's history if that is longer.
        """

        async def store(path: str, name: str) -> StoredFile:
            return _wire.file(await self._request("files.put", {"path": path, "name": name, "type": type, "keep_ms": _wire.millis(keep)}))

        if isinstance(source, str | os.PathLike):
            return await store(_absolute(source), Path(source).name if name is None else name)
        if name is None:
            raise TypeError("a file that is no path needs name=")
        with tempfile.NamedTemporaryFile(prefix="unibus-") as copy:
            if isinstance(source, AsyncIterable):
                async for chunk in source:
                    copy.write(chunk)
            elif isinstance(source, bytes | bytearray | memoryview):
                copy.write(source)
            elif hasattr(source, "read"):
                while chunk := source.read(_RECORD_BYTES):
                    copy.write(chunk)
            else:
                copy.writelines(source)
            copy.flush()
            return await store(copy.name, name)

    async def get(self, name: str, to: str | os.PathLike[str] = ".") -> Path:
        """Downloads a file, and returns its path. A file `to` is replaced. In a directory, it gets a safe name and replaces nothing."""
        return Path((await self._request("files.get", {"name": name, "path": _absolute(to)}))["path"])

    def read(self, name: str) -> Stream[bytes]:
        """Reads a file as verified chunks. The stream raises if it cannot reach the end."""
        return self._read(name)

    async def find(self, name: str) -> StoredFile:
        """Describes a file. Fails as ``file-not-found``, or as ``file-ambiguous`` if several members have used the name."""
        return _wire.file(await self._request("files.get", {"name": name}))

    async def delete(self, name: str) -> None:
        """Deletes a file. Only its sender and the room's owners may."""
        await self._request("files.delete", {"name": name})

    async def list(self) -> list[StoredFile]:
        """Returns the files that this member can read, oldest first."""
        return [_wire.file(each) for each in (await self._request("files.list", {}))["files"]]


def _absolute(path: str | os.PathLike[str]) -> str:
    """Resolves a path here, since the gateway does not follow this program's directory."""
    return str(Path(path).absolute())


@contextlib.contextmanager
def job_body(content: JobPayload | None, hello: Json) -> Iterator[Json]:
    """Yields the params of a job's content or result. A large one passes through a temporary file, since a line has a limit."""
    if isinstance(content, os.PathLike):
        if not hello.get("files"):
            raise UnibusError("unknown-method", "this unibus is too old for files: upgrade the command")
        yield {"path": _absolute(content)}
        return
    data = content.data if isinstance(content, Content) else _wire.sendable(content)
    if not isinstance(data, str | bytes | bytearray | memoryview) or len(data) <= _RECORD_BYTES or not hello.get("files"):
        yield _wire.payload(content)
        return
    with tempfile.NamedTemporaryFile(prefix="unibus-") as copy:
        copy.write(data.encode() if isinstance(data, str) else data)
        copy.flush()
        plain = "text/plain" if isinstance(content, str) else "application/octet-stream"
        yield {"path": copy.name, "type": content.type if isinstance(content, Content) else plain}


async def loaded(request: RoomRequest, wire: Json) -> Json:
    """Adds the bytes of a content that is a file, if they fit into memory."""
    if "file" not in wire or wire["file"]["size"] > _LOADED_BYTES:
        return wire
    with tempfile.TemporaryDirectory(prefix="unibus-", ignore_cleanup_errors=True) as directory:
        saved = await request("files.get", {"name": wire["file"]["id"], "path": directory})
        return wire | {"loaded": Path(saved["path"]).read_bytes()}  # noqa: ASYNC240 - blocking code runs this too, and the file is cached


async def save(request: RoomRequest, wire: Json, path: str | os.PathLike[str]) -> None:
    """Writes a content of any size to a file."""
    if "file" in wire:
        await request("files.get", {"name": wire["file"]["id"], "path": _absolute(path)})
    else:
        Path(path).write_bytes(_wire.content(wire).data)  # noqa: ASYNC240 - blocking code runs this too, and the content is small

"""Contents as they would come back from a queue."""

from __future__ import annotations

import os
import uuid
from collections.abc import AsyncIterator
from pathlib import Path

from .. import _wire
from .._contents import LOADED_BYTES, RECORD_BYTES
from .._data import Content, FileReference, JobPayload, Payload, _JobData
from .._errors import CallError

ENDPOINT = "UBMGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGNGPY"
_CHUNK_BYTES = 256 << 10
_SMALL_BYTES = 64 << 10


def content_of(payload: JobPayload | None) -> Content:
    if isinstance(payload, os.PathLike):
        return Content(Path(payload).read_bytes())
    return _wire.content({"type": "text/plain" if isinstance(payload, str) else "application/octet-stream", **_wire.payload(payload)})


def small_content(what: str, payload: Payload | None) -> Content:
    content = content_of(_wire.sendable(payload))
    if (size := len(content.data)) > _SMALL_BYTES:
        raise CallError("too-large", f"{what} has at most 64 KiB, not {size} bytes: split it, or store a file and pass its id")
    return content


def make_file_if_large(content: _JobData) -> None:
    data = content.data
    if (size := len(data)) > RECORD_BYTES:
        content._set_file(FileReference(id=uuid.uuid4().hex, size=size), data if size <= LOADED_BYTES else None)
    if size > LOADED_BYTES:
        content._read_with(lambda: _chunks(data))


async def _chunks(data: bytes) -> AsyncIterator[bytes]:
    for start in range(0, len(data), _CHUNK_BYTES):
        yield data[start : start + _CHUNK_BYTES]

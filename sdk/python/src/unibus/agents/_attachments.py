"""The words for files in messages. The TypeScript library has the same ones."""

from __future__ import annotations

import re

from .._attempts import IncomingJob
from .._contents import RECORD_BYTES

REFUSED_FILE = "[A file is left out here, since the model has refused it.]"
FORGOTTEN_FILE = "[A file is left out here, since it is too large to be remembered.]"

_FILE_TYPE = re.compile(r"(image/(?!svg)|audio/|video/)[^;\s]+|application/pdf")
_KEPT_LENGTH = 2000
SMALL_BYTES = 16_000


def file_type(job: IncomingJob) -> str | None:
    """Returns the media type of a message that is no text for a model."""
    return found[0] if (found := _FILE_TYPE.match(job.type.lower())) else None


def text_of(job: IncomingJob) -> str:
    return f"[A file of the type {type}.]" if (type := file_type(job)) else job.text


def shortened_result(text: str) -> str:
    return text if len(text) <= _KEPT_LENGTH else f"{text[:_KEPT_LENGTH]}\n[The rest of this result is too large to be remembered.]"


def too_large(sizes: list[int], total: int, most_bytes: int) -> list[int]:
    """Chooses the largest parts of a turn's messages, until the rest has at most so many bytes and no part would fill the conversations."""
    chosen = []
    for index in sorted(range(len(sizes)), key=lambda each: -sizes[each]):
        if sizes[index] > RECORD_BYTES or (total > most_bytes and sizes[index] > SMALL_BYTES):
            chosen.append(index)
            total -= sizes[index]
    return chosen

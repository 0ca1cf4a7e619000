"""Reads the step that holds a question. docs/internals/queue-flows.md has its fields."""

from __future__ import annotations

import io

_ID_BYTES = 16
_ENDPOINT_BYTES = 32
_ENDLESS_MS = 253_402_300_799_000  # the last second of the year 9999


def read_question(data: bytes) -> tuple[str, tuple[str, ...], tuple[str, ...], float | None]:
    """Returns its text, its choices, the allowed members, and the seconds from its asking to its deadline."""
    stream = io.BytesIO(data[_ID_BYTES:])

    def number() -> int:
        byte = stream.read(1)[0]
        return byte if byte < 0x80 else byte - 0x80 + 0x80 * number()

    def text() -> str:
        return stream.read(number()).decode()

    def texts() -> tuple[str, ...]:
        return tuple(text() for _ in range(number()))

    _use, _number, _attempt, _changes, _name = text(), number(), number(), number(), text()
    terms = text(), texts(), texts()
    stream.read(number() * _ENDPOINT_BYTES)
    asked_ms, deadline_ms = number(), number()
    return *terms, None if deadline_ms >= _ENDLESS_MS else (deadline_ms - asked_ms) / 1000

"""Finds the value or the kept failure of a step, or does its work and stores the outcome."""

from __future__ import annotations

import contextlib
import inspect
import json
from collections.abc import Callable
from dataclasses import dataclass
from typing import Protocol

from . import _typed
from ._contents import RECORD_BYTES
from ._errors import CallError, PermanentError, RetryAfterError
from ._failures import chosen_error
from ._step_failures import REFUSALS, failure_text, kept_error
from ._steps import Steps, stored_name
from ._values import Content, json_content

_JSON = "application/json"
_TEXT = "text/plain"


class StepAttempt(Protocol):
    @property
    def run(self) -> Steps: ...

    async def find_step(self, name: str) -> Content | None: ...

    async def store_step(self, name: str, value: Content) -> Content: ...


@dataclass
class StepWork:
    running: Callable[[], StepAttempt]
    """Raises once the attempt has ended."""
    name: str
    work: Callable[[], object]
    type: object
    keep_failure: bool

    async def outcome(self, key: str) -> object:
        """Returns the value or the kept failure."""
        failures = self.running().run.failures
        await failures.store(self.running().store_step)
        if (stored := await self._replay(key)) is not None:
            return self._read(stored)
        if (failure := await self._replay(stored_name(key, "failed"))) is not None:
            return kept_error(failure.text)
        try:
            value = self.work()
            if inspect.isawaitable(value):
                value = await value
        except Exception as error:
            if not self.keep_failure or failures.fatal or isinstance(chosen_error(error), RetryAfterError):
                raise
            kept = await self._keep(key, error)
            await failures.store(self.running().store_step)
            return kept
        try:
            stored = await self._store(key, value)
        except CallError as error:
            if error.code not in REFUSALS or failures.fatal or not failures.has_handler:
                raise
            failures.warn(key, error)
            return await self._keep(key, error)
        return self._read(stored)

    async def _replay(self, key: str) -> Content | None:
        stored = await self.running().find_step(key)
        if stored is not None and (note := await self.running().find_step(stored_name(key, 0))) is not None:
            await self.running().run.skip_inner(self.name, note.text)
        return stored

    def _read(self, content: Content) -> object:
        value = decode_step(content)
        return value if self.type is None else _typed.convert(value, self.type, f"the value of the step {self.name!r}")

    async def _store(self, key: str, value: object) -> Content:
        run = self.running().run
        encoded = encode_step(self.name, value)
        if self.type is not None:  # a stored value that does not fit would also fail each retry
            _typed.require_same(value, self._read(encoded), self.type, f"the value of the step {self.name!r}")
        if counts := await run.inner_counts(self.name):
            await self.running().store_step(stored_name(key, 0), encode_step(self.name, counts))
        return await self.running().store_step(key, encoded)

    async def _keep(self, key: str, error: Exception) -> PermanentError:
        run, name, text = self.running().run, stored_name(key, "failed"), failure_text(error)
        counts = await run.inner_counts(self.name)
        run.failures.unstored.update({stored_name(name, 0): counts, name: text} if counts else {name: text})
        return kept_error(text)


def encode_step(name: str, value: object) -> Content:
    content = _step_content(name, value)
    if (size := len(content.data)) > RECORD_BYTES:
        raise CallError("too-large", f"the step {name!r} has {size} bytes, more than {RECORD_BYTES}: store it as a file, and use its id")
    return content


def _step_content(name: str, value: object) -> Content:
    if isinstance(value, bytes | bytearray | memoryview):
        return Content(bytes(value))
    if isinstance(value, str):
        with contextlib.suppress(UnicodeEncodeError):  # only JSON can hold half of a surrogate pair
            return Content(value.encode(), _TEXT)
    try:
        return json_content(value)
    except (TypeError, ValueError, RecursionError) as error:
        raise _typed.InvalidValueError("invalid-value", f"the step {name!r} must return bytes or a JSON value: {error}") from None


def decode_step(stored: Content) -> object:
    if stored.type == _JSON:
        return json.loads(stored.data or b"null")  # TypeScript stores `undefined` as no bytes
    return stored.text if stored.type == _TEXT else stored.data

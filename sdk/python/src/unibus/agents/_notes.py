"""Writes what a turn has said and done to its conversation."""

from __future__ import annotations

import asyncio
import logging
from collections.abc import Sequence
from typing import get_args

from .._contents import RECORD_BYTES
from .._conversations import CallState, TurnInfo
from .._data import json_content
from .._job_labels import label_of
from .._step_values import fits_record
from .._typed import InvalidValueError
from .._wire import Json
from ._run import TurnRun

_log = logging.getLogger("unibus")

MAX_BYTES = 8 << 20
_LAST_WRITES_SECONDS = 5.0
_STATES = (None, *get_args(CallState))


class TurnNotes:
    """The notes of one run. Each write has its own task, so that it outlives a cancel. Leaving the block waits for those tasks."""

    def __init__(self, run: TurnRun, stored: TurnInfo, *, lower_recall: int | None) -> None:
        self._run = run
        self.is_replay = bool(stored.said or stored.calls)
        self._lower_recall = lower_recall
        self._said = dict(stored.said)
        self._states = {call.key: call.state for call in stored.calls}
        self._results: list[object] = []
        self._writes: set[asyncio.Task[None]] = set()
        self._error: Exception | None = None

    async def __aenter__(self) -> TurnNotes:
        return self

    async def __aexit__(self, *_: object) -> None:
        try:
            if self._writes:
                await asyncio.wait(self._writes, timeout=_LAST_WRITES_SECONDS)
        finally:
            for write in self._writes:
                write.cancel()

    @property
    def last_text(self) -> str:
        return self._said[max(self._said)] if self._said else ""

    def state_of(self, key: str) -> CallState | None:
        return self._states.get(key)

    def add_text(self, number: int, text: str) -> None:
        if text and text != self._said.get(number):
            self._said[number] = text
            self._write({"said": {"number": number, "text": text}})

    def advance_call(self, key: str, tool: str, arguments: str, state: CallState) -> None:
        if _STATES.index(state) > _STATES.index(self.state_of(key)):
            self._states[key] = state
            self._write({"call": {"key": key, "tool": tool, "arguments": arguments, "state": state}})

    def add_result(self, result: object) -> None:
        self._results.append(result)

    def shrink_memory(self) -> bool:
        """Lets later runs remember less, and returns false if they cannot."""
        if self._lower_recall is None:
            return False
        self._write({"recall_bytes": self._lower_recall})
        return True

    async def flush(self) -> None:
        """Waits until the notes so far are stored. If one is not, the run fails."""
        if self._writes:
            await asyncio.wait(self._writes)
        if self._error:
            self._run.fail(self._error)

    async def finish(self, data: bytes) -> None:
        if not (fits := len(data) <= MAX_BYTES):
            _log.warning("the turn of %s has more than 8 MiB of messages, so it is remembered only by its notes", label_of(self._run.job))
        elif len(data) > RECORD_BYTES:  # a few turns with large results of tools would take the space of all conversations
            fits = all(fits_record(result) for result in self._results)
        await self.flush()
        await self._run.request("turns.finish", {"messages": data.decode()} if fits else {})

    def _write(self, note: Json) -> None:
        async def write() -> None:
            try:
                await self._run.request("turns.note", note)
            except Exception as error:
                self._error = self._error or error

        task = asyncio.create_task(write(), name="unibus note")
        self._writes.add(task)
        task.add_done_callback(self._writes.discard)


def encode_messages(messages: Sequence[object] | None) -> bytes:
    rule = "an agent's reply must return its new messages as a list of JSON values"
    if not isinstance(messages, list | tuple | None):
        raise InvalidValueError("invalid-value", f"{rule}, not a {type(messages).__name__}")
    try:
        return json_content(messages or []).data
    except (TypeError, ValueError, RecursionError) as error:
        raise InvalidValueError("invalid-value", f"{rule}: {error}") from None

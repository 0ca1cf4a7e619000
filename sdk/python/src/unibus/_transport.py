"""Lines to and from one gateway, whether it is a child process or behind a socket."""

from __future__ import annotations

import abc
import asyncio
import io
import os
import socket
from collections.abc import Callable

from ._errors import GatewayError
from ._forks import notice_fork, reset_after_fork
from ._wire import Json

EXIT_SECONDS = 15.0  # the gateway promises 10
_BATCH_LINES = 32  # the gateway works on these while the program makes more

_inputs: dict[io.FileIO | socket.socket, os.stat_result] = {}


def keep_from_children(channel: io.FileIO | socket.socket) -> None:
    """Takes a pipe or socket from each forked child, which would hide the death of this process from the gateway."""
    notice_fork()
    for old in list(_inputs):
        if not _is_open(old):
            _inputs.pop(old, None)
    _inputs[channel] = os.fstat(channel.fileno())


def _is_open(channel: io.FileIO | socket.socket) -> bool:
    """A child that notices its fork late may have given the descriptor to another file."""
    try:
        return os.path.samestat(os.fstat(channel.fileno()), _inputs[channel])
    except (OSError, ValueError, KeyError):
        return False


def _disown_inputs() -> None:
    with open(os.devnull, "wb") as nowhere:
        for channel in filter(_is_open, _inputs):
            os.dup2(nowhere.fileno(), channel.fileno(), inheritable=False)
    _inputs.clear()


reset_after_fork(_disown_inputs)


def whole_lines(partial: bytearray, data: bytes) -> list[bytes]:
    """Returns the lines that `data` completes, and leaves the rest in `partial`."""
    *lines, rest = data.split(b"\n")
    if lines and partial:
        lines[0] = b"".join((partial, lines[0]))
        partial.clear()
    partial += rest
    return lines


class Transport(abc.ABC):
    """Calls `on_lines` with the JSON lines of each read, and `on_end` with a description of the end."""

    recovery = "starting another gateway"
    """What the log says after a loss."""
    holds_back = False
    """Whether no request can have reached the gateway yet."""

    def __init__(self, on_lines: Callable[[list[bytes]], None], on_end: Callable[[str], None]) -> None:
        self.missing: GatewayError | None = None
        """The reason why `start` is still trying."""
        self._on_lines = on_lines
        self._on_end = on_end
        self._loop = asyncio.get_running_loop()
        self._input: asyncio.WriteTransport | None = None
        self._batch: list[bytes] = []
        self._batching = False

    @abc.abstractmethod
    async def start(self, wait_for_node: float) -> None:
        """Reaches a gateway, which gets the lines that were written before too."""

    @abc.abstractmethod
    async def stop(self) -> None:
        """Closes the gateway's input after what was written, and waits for the end. Calls `kill` if that takes too long."""

    @abc.abstractmethod
    def kill(self) -> None:
        """Brings about the end at once."""

    def hello_params(self) -> Json:
        return {}

    def write_hello(self, line: bytes) -> None:
        self.write(line)

    def admit(self, hello: Json) -> None:
        """Takes the answer to ``hello``, and raises if this gateway must not be used."""
        self._flush()

    def write(self, line: bytes) -> None:
        self._batch.append(line)
        self._flush()

    def write_soon(self, line: bytes) -> None:
        """Writes the first line of a turn of the loop at once, and the further ones together."""
        self._batch.append(line)
        if not self._batching:
            self._batching = True
            self._loop.call_soon(self._end_batch)
            self._flush()
        elif len(self._batch) >= _BATCH_LINES:
            self._flush()

    def _end_batch(self) -> None:
        self._batching = False
        self._flush()

    def _flush(self) -> None:
        if self._input is None:
            return
        lines, self._batch = self._batch, []
        if lines and not self._input.is_closing():
            self._input.write(b"".join(lines))

    def give_up(self, how: str) -> None:
        """Reports the end, once, and no line after it."""
        on_end, self._on_end, self._on_lines = self._on_end, lambda _: None, lambda _: None
        on_end(how)

"""The gateway as a child process that speaks in lines, and that ends when its standard input does."""

from __future__ import annotations

import asyncio
import contextlib
import io
import logging
import os
import signal
import subprocess
from collections import deque
from collections.abc import Callable, Mapping, Sequence
from typing import cast

from ._errors import GatewayError

_log = logging.getLogger("unibus.gateway")

_EXIT_SECONDS = 15.0  # the gateway promises 10
_LAST_WORDS_SECONDS = 0.2
_BATCH_LINES = 32  # the gateway works on these while the program makes more
_STDOUT, _STDERR = 1, 2
_BUNDLED = os.path.abspath(os.path.join(__file__, "../../unibus_bundle/bin/unibus"))

_inputs: set[io.FileIO] = set()


def _disown_inputs() -> None:
    """Takes the pipes from a forked child, which would keep the gateways alive after this process has died."""
    with open(os.devnull, "wb") as nowhere:
        for pipe in _inputs:
            if not pipe.closed:
                os.dup2(nowhere.fileno(), pipe.fileno(), inheritable=False)
    _inputs.clear()


os.register_at_fork(after_in_child=_disown_inputs)


def locate(executable: str) -> str:
    """Returns the command of the bundled wheel in place of the plain name ``unibus``, and any other name or path as it is."""
    return _BUNDLED if executable == "unibus" and os.path.exists(_BUNDLED) else executable


class GatewayProcess(asyncio.SubprocessProtocol):
    """Calls `on_lines` with the JSON lines of each read, and `on_end` with a description of the end. All other output is logged."""

    def __init__(self, on_lines: Callable[[list[bytes]], None], on_end: Callable[[str], None]) -> None:
        self._on_lines = on_lines
        self._on_end = on_end
        self._loop = asyncio.get_running_loop()
        self._child: asyncio.SubprocessTransport | None = None
        self._input: asyncio.WriteTransport | None = None
        self._batch: list[bytes] = []
        self._batching = False
        self._partial = {_STDOUT: bytearray(), _STDERR: bytearray()}
        self._last_words: deque[str] = deque(maxlen=10)
        self._exited = asyncio.Event()
        self._ended = asyncio.Event()

    async def start(self, command: Sequence[str], environment: Mapping[str, str]) -> None:
        """Starts the process, which gets the lines that were written before too."""
        command = [locate(command[0]), *command[1:]]
        theirs, ours = os.pipe()
        pipe = io.FileIO(ours, "w")
        _inputs.difference_update([old for old in list(_inputs) if old.closed])
        _inputs.add(pipe)
        try:
            self._input, _ = await self._loop.connect_write_pipe(asyncio.Protocol, pipe)
            # In a session of its own the gateway gets no Ctrl-C from the terminal, so the program can still use it while it ends.
            await self._loop.subprocess_exec(
                lambda: self,
                *command,
                stdin=theirs,
                stdout=subprocess.PIPE,
                stderr=subprocess.PIPE,
                start_new_session=True,
                env=environment,
            )
            self._flush()
        except OSError as error:
            raise GatewayError(
                "gateway-missing",
                f"cannot run {command[0]!r}: {error.strerror}. This package needs the command `unibus`: install the bundled wheel, "
                "which contains it, or another package (docs/operation/install.md). "
                "Put it on the PATH, or give connect(executable=...) its path",
            ) from None
        finally:
            os.close(theirs)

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

    async def stop(self) -> None:
        """Closes the input after what was written, and waits for the end. Kills a gateway that takes too long."""
        self._flush()
        if self._input:
            self._input.close()
        if self._child:
            overdue = self._loop.call_later(_EXIT_SECONDS, self.kill)
            await self._ended.wait()
            overdue.cancel()
        else:
            self.give_up("did not start")

    def give_up(self, how: str) -> None:
        """Reports the end, once, and no line after it."""
        on_end, self._on_end, self._on_lines = self._on_end, lambda _: None, lambda _: None
        on_end(how)

    def kill(self) -> None:
        if self._child and not self._exited.is_set():
            with contextlib.suppress(ProcessLookupError, PermissionError):
                os.killpg(self._child.get_pid(), signal.SIGKILL)  # the group, since `executable` may be a script around it

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._child = cast("asyncio.SubprocessTransport", transport)

    def pipe_data_received(self, fd: int, data: bytes) -> None:
        *lines, rest = data.split(b"\n")
        partial = self._partial[fd]
        if lines and partial:
            lines[0] = b"".join((partial, lines[0]))
            partial.clear()
        partial += rest
        messages = []
        for line in lines:
            if fd == _STDOUT and line.startswith(b"{"):
                messages.append(line)
            else:
                self._report(line)
        self._on_lines(messages)

    def pipe_connection_lost(self, fd: int, exc: Exception | None) -> None:
        if fd == _STDOUT:
            self._loop.call_later(_LAST_WORDS_SECONDS, self._on_silence)

    def process_exited(self) -> None:
        self._exited.set()
        self._loop.call_later(_LAST_WORDS_SECONDS, self._end)  # a child of its own may hold the pipes open

    def connection_lost(self, exc: Exception | None) -> None:
        self._end()

    def _on_silence(self) -> None:
        if not self._exited.is_set():
            self.give_up("closed its output")

    def _report(self, line: bytes | bytearray) -> None:
        if text := line[:2000].decode(errors="replace").rstrip():
            self._last_words.append(text)
            _log.warning("%s", text)

    def _end(self) -> None:
        if self._ended.is_set():
            return
        self._ended.set()
        self._report(self._partial[_STDERR])
        status = None
        if self._child:
            status = self._child.get_returncode()
            self._child.close()
        if self._input and (not self._input.is_closing() or self._input.get_write_buffer_size()):
            self._input.abort()
        how = f"was killed by signal {-status}" if status and status < 0 else f"ended with status {status}"
        self.give_up("\n  ".join([f"{how}, after it wrote:", *self._last_words]) if self._last_words else how)
